package state

// NeedsHealth reports whether an operator may rightly leave a difference until its application is healthy. That holds
// for the status, for whatever runs pods or stores their data, and for the content of the files that the pods read.
// An operator has no such reason to hold back a Service, for example.
func NeedsHealth(d Difference) bool {
	switch kind := d.Object.Kind; {
	case IsStatus(d.Field), d.Change == Stuck:
		return true
	case kind == "ConfigMap" || kind == "Secret":
		return d.Field != ""
	default:
		return WorkloadKinds[kind] != nil || kind == "CronJob" || kind == "PersistentVolumeClaim"
	}
}
