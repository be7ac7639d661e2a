package coverage

// A Measurement says how much of an operator a session exercised.
type Measurement struct {
	// Count covers the statements that any controller can reach, each once.
	Count
	Controllers []Controller   `json:"controllers"`
	Kinds       []KindProgress `json:"kinds"`
	// Inputs are the objects that histories have varied, in the order of Kinds and then by name.
	Inputs []VariedInput `json:"inputs,omitempty"`
	// Blockers are sorted by the number of statements behind them, the largest first.
	Blockers []Blocker `json:"blockers"`
	// Files are all source files of the operator that are not generated, sorted by path.
	Files []CoveredFile `json:"-"`
}

// A Count is a number of statements, and how many of them ran.
type Count struct {
	Statements int `json:"statements"`
	Covered    int `json:"covered"`
}

// Percent returns the share of the statements that ran, or 0 if there are none.
func (c Count) Percent() float64 {
	if c.Statements == 0 {
		return 0
	}
	return 100 * float64(c.Covered) / float64(c.Statements)
}

func (c *Count) add(statements int, ran bool) {
	c.Statements += statements
	if ran {
		c.Covered += statements
	}
}

// A Position is a line of the operator's source code.
type Position struct {
	// File is relative to the operator's module, with forward slashes.
	File string `json:"file"`
	Line int    `json:"line"`
}

// A Controller is a function that reconciles, with all the code that it can reach.
type Controller struct {
	// Name is the function's receiver type, or WholeProgram.
	Name string `json:"name"`
	Position
	Count
}

// WholeProgram names the only Controller of a program in which no reconciler was recognized. It has all
// of the program's statements.
const WholeProgram = "the whole program"

// A CoveredFile is a source file with its coverage.
type CoveredFile struct {
	// Path is relative to the operator's module, with forward slashes. ImportPath is the name of the
	// file in a cover profile.
	Path, ImportPath string
	// Text is the source code that Blocks refer to.
	Text []byte
	// Count covers the reachable blocks.
	Count
	// Blocks are sorted by position and do not overlap.
	Blocks []CoveredBlock
}

// A CoveredBlock is a sequence of statements that run together, as source.SplitBlocks delimits it. Lines and
// columns count from 1, columns in bytes, and the end is exclusive.
type CoveredBlock struct {
	StartLine, StartColumn, EndLine, EndColumn int
	Statements                                 int
	// Reachable reports that a controller can reach the block. Other blocks are in no Count.
	Reachable bool
	Covered   bool
}

// A KindProgress says how far the operator got with the samples of one kind.
type KindProgress struct {
	Name string `json:"name"`
	Readiness
	// Fields is the number of fields that histories can change, and FieldsTried how many they did.
	Fields      int `json:"fields"`
	FieldsTried int `json:"fieldsTried"`
	// Histories counts the generated histories that ran without faults.
	Histories int `json:"histories,omitempty"`
}

// A VariedInput is an object that the operator reads, with the states in which histories have tried it.
type VariedInput struct {
	// For is the kind whose histories have varied the object.
	For string `json:"for"`
	// Name has the kind and the key, as in "Secret default/token".
	Name string `json:"name"`
	// States are words for people, such as "late" and "status: Failed".
	States []string `json:"states"`
}

// Readiness is the ObjectStage that an object reached, and what shows it.
type Readiness struct {
	State ObjectStage `json:"state"`
	// Evidence is text for people, such as "Ready is False: no leader".
	Evidence string `json:"evidence,omitempty"`
}

// An ObjectStage says how far the operator got with an object.
type ObjectStage string

// The states, from worst to best.
const (
	// NotRun means that no run with the object had a verdict, or that the operator never reads its kind.
	NotRun ObjectStage = "not-run"
	// Idle means that the operator did nothing for the object.
	Idle ObjectStage = "idle"
	// NeverReady means that the object's status, or a workload that the operator created, never became ready.
	NeverReady ObjectStage = "never-ready"
	// Steady means that the object never became ready, but that the operator made its children, left them alone and
	// lacked nothing that the simulation could have given it.
	Steady ObjectStage = "steady"
	// Unreported means that the status does not say whether the object is ready. The operator acted, and
	// every workload that it created became ready.
	Unreported ObjectStage = "unreported"
	// Ready means that the object's status said so.
	Ready ObjectStage = "ready"
)

var stateOrder = map[ObjectStage]int{NotRun: 1, Idle: 2, NeverReady: 3, Steady: 4, Unreported: 5, Ready: 6}

// Better reports whether s is further than other. Every state is further than the zero value.
func (s ObjectStage) Better(other ObjectStage) bool { return stateOrder[s] > stateOrder[other] }

// Exercised reports whether runs that reach this state test the operator's work.
func (s ObjectStage) Exercised() bool { return s.Better(NeverReady) }

// NotExercised returns the names of the kinds that were not exercised.
func (r *Measurement) NotExercised() (names []string) {
	for _, k := range r.Kinds {
		if !k.State.Exercised() {
			names = append(names, k.Name)
		}
	}
	return names
}

// Exercised reports whether any kind was exercised.
func (r *Measurement) Exercised() bool { return len(r.NotExercised()) < len(r.Kinds) }

// A Blocker is a condition that had the same outcome in every run, and thereby kept code from running.
type Blocker struct {
	Position
	// Source is the text of the line.
	Source  string        `json:"source"`
	Outcome BranchOutcome `json:"outcome"`
	// Statements counts the reconcile code that did not run and that only the other outcome leads to,
	// including called functions.
	Statements int `json:"statements"`
	// Needs lists what the condition depends on, as far as the code and the runs show it.
	Needs []Prerequisite `json:"needs,omitempty"`
}

// A BranchOutcome is what happened at a Blocker in every run.
type BranchOutcome string

// The outcomes.
const (
	NeverTrue      BranchOutcome = "never-true"      // the body of an if or a case never ran
	AlwaysTrue     BranchOutcome = "always-true"     // the else branch, or the code after an early return, never ran
	NeverIterated  BranchOutcome = "never-iterated"  // the body of a loop never ran
	EndedLoop      BranchOutcome = "ended-loop"      // the condition made the function return before a loop was over
	NeverCompleted BranchOutcome = "never-completed" // the statement blocked, panicked or always returned
)

// A Prerequisite is an input that a Blocker depends on.
type Prerequisite struct {
	Type NeedType `json:"type"`
	Name string   `json:"name"`
}

// A NeedType classifies a Prerequisite.
type NeedType string

// The types of needs.
const (
	NeedsAnswer   NeedType = "answer"   // a host or a command that did not answer
	NeedsObject   NeedType = "object"   // an object that was not found
	NeedsFile     NeedType = "file"     // a file or a program that does not exist
	NeedsField    NeedType = "field"    // a field of an object, such as spec.tls
	NeedsFlag     NeedType = "flag"     // a command-line flag
	NeedsVariable NeedType = "variable" // an environment variable
	NeedsCall     NeedType = "call"     // a call that always returned an error
	NeedsFailure  NeedType = "failure"  // a call that never returned an error; only a TargetLine's blocker has one
)
