// Package supply finds the objects that an operator reads in a run, and proposes objects for the reads that got nothing
// and other states for the rest. It runs nothing: preparation, package generate and diff's approach try the proposals.
//
// Suppose that an operator lists the Deployments with the label tier=batch, and creates a Task of another project.
//
//   - Needs sees that the list is empty, and proposes a Deployment with that label.
//   - Inputs returns the Task, and the Deployment once it is supplied.
//   - Changes proposes replicas: 0 for the Deployment, because the operator's source selects the field Replicas.
//   - Statuses proposes the condition Failed for the Task, because the source compares its conditions with TaskFailed.
//   - Results proposes a ready Task with a status.logSecret, because the source selects that field.
//   - Relabellings proposes that the Deployment loses its label.
//   - Departures proposes a second container for the Deployment, if the source selects the field Containers.
//
// # Supply
//
// needsOf turns each get or list that found nothing into a Need. discover.Operator.Supplies has the candidates, which
// satisfy the name or the label selector: first the repository's own objects, then the smallest valid object. Two
// functions choose among the needs, because their callers pay different prices for a supply.
//
//   - Prerequisites serves preparation, whose supplies are in every later run. It takes the gets, but only those lists
//     that are probably for an object of someone else, and no list by an index unless the list is for workloads. What
//     the sample refers to or selects counts as a read, and so does an object that an error reports as not found.
//   - Needs serves the searches, whose supplies make one more world each. It also takes any other list. It leaves out a
//     name or a selector that is derived from the sample's name, because no other client would write such an object.
//
// An object may exist and still not do. A Secret or ConfigMap then gets an InputEdit: the keys that the code has looked up
// (DataKeys), or the type or a value that an error asks for. Contents proposes placeholders for those keys, then a valid
// certificate, from the repository's Go files and tests if they have one, and then a URL. A custom object whose
// controller does not run becomes ready with results: a value for each text and list of its status that the code reads.
// What the ready object names is supplied and varied in turn.
//
// A field is a reference if the operator asks for an object by the field's value, whatever the field is called. Names
// returns the values by which the operator has asked.
//
// # Selectors
//
// A list request shows its label selector. An operator may also get an object and match the labels itself, as it does
// for a namespaceSelector. Relabellings therefore tries such an object with the selectors in the specs and with the
// labels that the code looks up. That includes the Namespaces of the sample and of its inputs. A label that the operator
// writes itself is left alone, because changing that label would forge the operator's mark.
//
// # Limits
//
//   - Reads from a cache are recorded only with controller-runtime. Any other operator is taken to read all that its
//     informers hold.
//   - Only the operator knows what an index holds. An index is matched by its name, which must have the words of the
//     indexed field.
//   - Constants come from the repository's source. The value of a dependency's constant is derived from its name, as
//     Failed is from JobSetFailed.
//   - A proposed status may lack a field that the real controller always sets, so a panic after that status is doubtful.
//   - The objects of the installation are no inputs.
package supply
