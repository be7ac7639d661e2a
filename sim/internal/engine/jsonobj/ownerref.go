package jsonobj

// OwnerUIDs returns the UIDs of an object's owners, in the order of its references. Malformed references are left out.
func OwnerUIDs(object map[string]any) (uids []string) {
	for _, item := range List(object, "metadata", "ownerReferences") {
		reference, _ := item.(map[string]any)
		if uid, ok := reference["uid"].(string); ok {
			uids = append(uids, uid)
		}
	}
	return uids
}
