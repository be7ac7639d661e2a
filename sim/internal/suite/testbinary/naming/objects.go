package naming

// A ClusterObject names an object in one of a suite's clusters.
type ClusterObject struct {
	// Cluster is any text that differs between the clusters.
	Cluster string
	// Kind is empty for discovery.
	Kind      string
	Namespace string
	// Name is empty for a list, and for a create that generates the name.
	Name string
}

type creation[T any] struct {
	during *TestScope[T]
	uid    string
}

// Created records that an object was created during a test. uid is only for Deleted, and may be empty.
func (t *TestTracker[T]) Created(during *TestScope[T], object ClusterObject, uid string) {
	t.created[object] = creation[T]{during: during, uid: uid}
	t.own(during, object)
}

// Deleted records that an object is gone. Its UID, if known, keeps a late event from removing a successor of the same name.
func (t *TestTracker[T]) Deleted(object ClusterObject, uid string) {
	if uid == "" || t.created[object].uid == uid {
		delete(t.created, object)
	}
}

// isLeftover reports whether the test that has created an object has ended.
func (t *TestTracker[T]) isLeftover(object ClusterObject) bool {
	creator := t.created[object].during
	return creator != nil && creator.hasEnded
}
