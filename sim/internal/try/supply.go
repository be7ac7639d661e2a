package try

// supplyState is what a session remembers about the objects and neighbours that it has tried.
type supplyState struct{}
