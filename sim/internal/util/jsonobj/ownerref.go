package jsonobj

// OwnerUIDs returns the UIDs of an object's owners, in the order of its references. Malformed references are left out.
func OwnerUIDs(object map[string]any) (uids []string) {
	metadata, _ := object["metadata"].(map[string]any)
	references, _ := metadata["ownerReferences"].([]any)
	for _, item := range references {
		reference, _ := item.(map[string]any)
		if uid, ok := reference["uid"].(string); ok {
			uids = append(uids, uid)
		}
	}
	return uids
}
