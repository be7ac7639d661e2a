package conformance

import (
	"bytes"
	"cmp"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"maps"
	"net/url"
	"regexp"
	"strconv"
	"strings"
	"sync"

	"k8s.io/client-go/util/cert"
)

// A pairing maps the values that the simulated server has issued to those of the real one, and back.
type pairing struct{ real, simulated map[string]string }

func newPairing() pairing {
	return pairing{real: map[string]string{}, simulated: map[string]string{}}
}

func (p pairing) add(simulated, onReal string) {
	if simulated != "" && onReal != "" {
		p.real[simulated] = onReal
		p.simulated[onReal] = simulated
	}
}

// issuedValues translates requests for the real server, and that server's answers back. Each pair of values is learned from
// two answers to the same request. Generated names need no translation: see withName.
type issuedValues struct {
	// mu is needed because the real server calls conversion webhooks at any time.
	mu sync.Mutex
	// tokens are those of service accounts and of continued lists, and allocations the addresses and ports of Services.
	uids, tokens, allocations pairing
	// versions holds the resourceVersions of each object, and anyVersion those of all objects and lists.
	versions   map[objectID]pairing
	anyVersion pairing
	// managers holds the managedFields of the last state of each object, as JSON. Each pair begins with the simulated value.
	managers map[objectID][2]string
	// deletions holds the deletionTimestamp of each object. A client that returned the simulated one would come to own the field.
	deletions map[objectID][2]string
	// authority is the PEM certificate that each caBundle gains, so that the real server trusts the recordedWebhooks.
	authority []byte
}

// An objectID names an object. The key is "namespace/name" or "name".
type objectID struct{ resource, key string }

func newIssuedValues(authority []byte) *issuedValues {
	return &issuedValues{
		uids: newPairing(), tokens: newPairing(), allocations: newPairing(), anyVersion: newPairing(),
		versions: map[objectID]pairing{}, managers: map[objectID][2]string{}, deletions: map[objectID][2]string{},
		authority: append([]byte("\n"), authority...),
	}
}

// learn pairs the values in two answers that show the same object, list or Status.
func (v *issuedValues) learn(resource string, simulated, onReal any) {
	v.mu.Lock()
	defer v.mu.Unlock()
	v.uids.add(textAt(simulated, "metadata", "uid"), textAt(onReal, "metadata", "uid"))
	v.uids.add(textAt(simulated, "details", "uid"), textAt(onReal, "details", "uid"))
	v.tokens.add(textAt(simulated, "metadata", "continue"), textAt(onReal, "metadata", "continue"))
	if textAt(simulated, "kind") == "TokenRequest" {
		v.tokens.add(textAt(simulated, "status", "token"), textAt(onReal, "status", "token"))
	}
	if resource == "services" {
		v.learnAllocations(simulated, onReal)
	}
}

var allocatedField = regexp.MustCompile(`\.spec\.(clusterIP|clusterIPs\.\d+|healthCheckNodePort|ports\.\d+\.nodePort)$`)

func (v *issuedValues) learnAllocations(simulated, onReal any) {
	ours := map[string]string{}
	mapLeaves("", simulated, func(path string, leaf any) any {
		ours[path] = fmt.Sprint(leaf)
		return leaf
	})
	mapLeaves("", onReal, func(path string, leaf any) any {
		if allocatedField.MatchString(path) {
			v.allocations.add(ours[path], fmt.Sprint(leaf))
		}
		return leaf
	})
}

// learnVersion pairs the resourceVersions of two answers. If only one server has written the object since an earlier
// answer, it returns that difference.
func (v *issuedValues) learnVersion(resource string, simulated, onReal any) []difference {
	v.mu.Lock()
	defer v.mu.Unlock()
	ours := versionOf(simulated)
	theirs := versionOf(onReal)
	v.anyVersion.add(ours, theirs)
	if ours == "" || theirs == "" {
		return nil
	}
	id := objectID{resource, keyOf(simulated)}
	if v.versions[id].real == nil {
		v.versions[id] = newPairing()
	}
	known := v.versions[id]
	if textAt(simulated, "metadata", "name") == "" { // a list
		known.add(ours, theirs)
		return nil
	}
	earlierReal := known.real[ours]
	earlierSimulated := known.simulated[theirs]
	if isOlder(theirs, earlierReal) { // an event that a response has overtaken
		return nil
	}
	known.add(ours, theirs)
	v.managers[id] = [2]string{managersOf(simulated), managersOf(onReal)}
	v.deletions[id] = [2]string{textAt(simulated, "metadata", "deletionTimestamp"), textAt(onReal, "metadata", "deletionTimestamp")}
	switch {
	case earlierReal != "" && earlierReal != theirs:
		return []difference{{".metadata.resourceVersion, new only on the real server", "new", "unchanged"}}
	case earlierReal == "" && earlierSimulated != "":
		return []difference{{".metadata.resourceVersion, new only on the simulated server", "unchanged", "new"}}
	}
	return nil
}

// isOlder compares two resourceVersions of one server. It returns false if the second is empty.
func isOlder(a, b string) bool {
	x, _ := strconv.ParseUint(a, 10, 64)
	y, _ := strconv.ParseUint(b, 10, 64)
	return x < y
}

func managersOf(object any) string {
	text, _ := json.Marshal(valueAt(object, "metadata", "managedFields")) // a decoded document can be encoded
	return string(text)
}

// realVersion returns the real resourceVersion of a state of an object, or "".
func (v *issuedValues) realVersion(id objectID, simulated string) string {
	v.mu.Lock()
	defer v.mu.Unlock()
	return v.versions[id].real[simulated]
}

// realPath translates the path and the query of a request for a resource. Each resource has a cache of its own in the real
// server, so two lists with one simulated version may have different real ones.
func (v *issuedValues) realPath(resource string, address *url.URL) string {
	v.mu.Lock()
	defer v.mu.Unlock()
	query := address.Query()
	for name, values := range map[string]pairing{"resourceVersion": v.anyVersion, "continue": v.tokens} {
		if onReal := values.real[query.Get(name)]; onReal != "" {
			query.Set(name, onReal)
		}
	}
	if ofList := v.versions[objectID{resource: resource}].real[address.Query().Get("resourceVersion")]; ofList != "" {
		query.Set("resourceVersion", ofList)
	}
	query.Del("timeoutSeconds") // the log says when a watch ends
	translated := *address
	translated.RawQuery = query.Encode()
	return replaceUIDs(translated.RequestURI(), v.uids.real)
}

// realAuthorization translates the header Authorization.
func (v *issuedValues) realAuthorization(header string) string {
	v.mu.Lock()
	defer v.mu.Unlock()
	if onReal := v.tokens.real[strings.TrimPrefix(header, "Bearer ")]; onReal != "" {
		return "Bearer " + onReal
	}
	return header
}

// toReal translates an object, a patch or the options of a request for an object.
func (v *issuedValues) toReal(id objectID, document any) any {
	v.mu.Lock()
	defer v.mu.Unlock()
	change := func(path string, leaf any) any {
		s, isText := leaf.(string)
		switch {
		case id.resource == "services" && allocatedField.MatchString(path):
			return replaceAllocation(leaf, v.allocations.real)
		case !isText:
			return leaf
		case path == ".metadata.resourceVersion", strings.HasSuffix(path, ".preconditions.resourceVersion"):
			return cmp.Or(v.versions[id].real[s], v.anyVersion.real[s], s)
		case path == ".metadata.deletionTimestamp" && s == v.deletions[id][0]:
			return v.deletions[id][1]
		case strings.HasSuffix(path, ".clientConfig.caBundle") && callsWebhooks(id.resource):
			return v.withAuthority(s)
		}
		return cmp.Or(v.tokens.real[s], replaceUIDs(s, v.uids.real))
	}
	if operations, isJSONPatch := document.([]any); isJSONPatch {
		return mapPatchLeaves(operations, change)
	}
	translated := mapLeaves("", document, change)
	replaceUIDsInKeys(translated, v.uids.real)
	// A client returns the managedFields that it has read. With the simulated times, the real server would see a change.
	if last := v.managers[id]; last[0] == managersOf(document) && valueAt(document, "metadata", "managedFields") != nil {
		mapAt(translated, "metadata")["managedFields"] = decoded("", []byte(last[1]))
	}
	return translated
}

// toSimulated translates an answer of the real server.
func (v *issuedValues) toSimulated(resource string, document any) any {
	v.mu.Lock()
	defer v.mu.Unlock()
	translated := mapLeaves("", document, func(path string, leaf any) any {
		s, isText := leaf.(string)
		switch {
		case resource == "services" && allocatedField.MatchString(path):
			return replaceAllocation(leaf, v.allocations.simulated)
		case !isText:
			return leaf
		case strings.HasSuffix(path, ".clientConfig.caBundle"):
			return v.withoutAuthority(s)
		}
		return cmp.Or(v.tokens.simulated[s], replaceUIDs(s, v.uids.simulated))
	})
	replaceUIDsInKeys(translated, v.uids.simulated)
	return translated
}

// replaceUIDsInKeys changes a document in place. In managedFields, the key of an owner reference has the owner's UID.
func replaceUIDsInKeys(document any, with map[string]string) {
	for _, element := range listAt(document) {
		replaceUIDsInKeys(element, with)
	}
	members := mapAt(document)
	for key, member := range maps.Clone(members) {
		replaceUIDsInKeys(member, with)
		if other := replaceUIDs(key, with); other != key {
			delete(members, key)
			members[other] = member
		}
	}
}

func replaceUIDs(s string, with map[string]string) string {
	if strings.Count(s, "-") < 4 {
		return s
	}
	return uuid.ReplaceAllStringFunc(s, func(id string) string { return cmp.Or(with[id], id) })
}

func replaceAllocation(leaf any, with map[string]string) any {
	other := with[fmt.Sprint(leaf)]
	if other == "" {
		return leaf
	}
	if port, err := strconv.ParseFloat(other, 64); err == nil {
		return port
	}
	return other
}

func callsWebhooks(resource string) bool {
	return resource == crdResource || strings.HasSuffix(resource, ".admissionregistration.k8s.io")
}

// withAuthority leaves a bundle without a certificate as it is, so that both servers fail to call the webhook.
func (v *issuedValues) withAuthority(encoded string) string {
	bundle, _ := base64.StdEncoding.DecodeString(encoded) // what is left after an error has no certificate
	if _, err := cert.ParseCertsPEM(bundle); err != nil {
		return encoded
	}
	return base64.StdEncoding.EncodeToString(append(bundle, v.authority...))
}

func (v *issuedValues) withoutAuthority(encoded string) string {
	bundle, _ := base64.StdEncoding.DecodeString(encoded) // what is left after an error has no authority
	if own, found := bytes.CutSuffix(bundle, v.authority); found {
		return base64.StdEncoding.EncodeToString(own)
	}
	return encoded
}

// withName gives an object with a generateName the name that the simulated server has drawn. A translation could not
// follow a name into hashes, shortened labels or the order of lists.
func withName(object any, name string) any {
	meta := mapAt(object, "metadata")
	if name != "" && textAt(meta, "generateName") != "" && textAt(meta, "name") == "" {
		meta["name"] = name
	}
	return object
}
