package workloads

import (
	"maps"
	"path"
	"slices"
	"strings"
	"unicode/utf8"

	corev1 "k8s.io/api/core/v1"

	"github.com/vmreplay/vmreplay/sim/internal/agent"
	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/objects"
)

// certificateFiles are the files that a run puts into each folder of Pod.Certificates.
var certificateFiles = []string{"tls.crt", "tls.key", "ca.crt", "ca.key"}

// mountVolumes adds the container's mounts to the pod. As in a real pod, a mount hides what the mounts around it have there.
func (w *Workload) mountVolumes(p *agent.Pod, all []objects.RepositoryObject) {
	mounts := slices.DeleteFunc(slices.Clone(w.Container.VolumeMounts), func(m corev1.VolumeMount) bool { return m.MountPath == "" })
	for _, mount := range mounts {
		v := w.volume(mount.Name)
		files, hasSecret := volumeFiles(v, all)
		for name, text := range files {
			if at, mounted := mountedPath(mount, name); mounted && !isHiddenByInnerMount(at, mount, mounts) {
				p.Files[at] = text
			}
		}
		switch {
		case hasSecret:
			mountCertificates(p, mount, v.Secret)
			mountRenamedCertificates(p, mount, v.Secret)
		case v.ConfigMap != nil || v.Projected != nil:
		case v.HostPath == nil && mount.MountPath != "/tmp": // /tmp and host paths come from this machine
			p.Files[strings.TrimSuffix(mount.MountPath, "/")+"/"] = ""
		}
	}
}

// volume returns a volume of the pod. One that comes from a StatefulSet's volumeClaimTemplates has no source.
func (w *Workload) volume(name string) corev1.VolumeSource {
	for _, v := range w.Deployment.Spec.Template.Spec.Volumes {
		if v.Name == name {
			return v.VolumeSource
		}
	}
	return corev1.VolumeSource{}
}

// volumeFiles returns the files that the installation's ConfigMaps and Secrets put into a volume, by their paths in it.
func volumeFiles(v corev1.VolumeSource, all []objects.RepositoryObject) (files map[string]string, hasSecret bool) {
	files = map[string]string{}
	add := func(kind, name string, items []corev1.KeyToPath) {
		data := withItems(dataOf(kind, name, all), items)
		if kind == "Secret" {
			hasSecret = true
			// All parties of a run trust one certificate, which the installation's own must not replace.
			maps.DeleteFunc(data, func(name, text string) bool {
				return slices.Contains(certificateFiles, path.Base(name)) || !utf8.ValidString(text)
			})
		}
		maps.Copy(files, data)
	}
	switch {
	case v.ConfigMap != nil:
		add("ConfigMap", v.ConfigMap.Name, v.ConfigMap.Items)
	case v.Secret != nil:
		add("Secret", v.Secret.SecretName, v.Secret.Items)
	case v.Projected != nil:
		for _, source := range v.Projected.Sources {
			if source.ConfigMap != nil {
				add("ConfigMap", source.ConfigMap.Name, source.ConfigMap.Items)
			}
			if source.Secret != nil {
				add("Secret", source.Secret.Name, source.Secret.Items)
			}
		}
	}
	return files, hasSecret
}

// withItems returns the keys that items select, under their paths. Without items, a volume has every key.
func withItems(data map[string]string, items []corev1.KeyToPath) map[string]string {
	if len(items) == 0 {
		return data
	}
	files := map[string]string{}
	for _, item := range items {
		if text, exists := data[item.Key]; exists {
			files[path.Clean(item.Path)] = text
		}
	}
	return files
}

// mountedPath returns the path in the container of a volume's file, unless the mount's subPath leaves the file out.
func mountedPath(mount corev1.VolumeMount, name string) (_ string, mounted bool) {
	if mount.SubPath != "" {
		if name, mounted = strings.CutPrefix(name+"/", path.Clean(mount.SubPath)+"/"); !mounted {
			return "", false
		}
	}
	return path.Join(mount.MountPath, name), true
}

// isHiddenByInnerMount reports whether a file of the mount outer lies at or below another mount inside outer.
func isHiddenByInnerMount(file string, outer corev1.VolumeMount, mounts []corev1.VolumeMount) bool {
	return slices.ContainsFunc(mounts, func(m corev1.VolumeMount) bool {
		inner := path.Clean(m.MountPath)
		return len(inner) > len(path.Clean(outer.MountPath)) && strings.HasPrefix(file+"/", inner+"/")
	})
}

// mountCertificates gives the mount of a Secret the run's certificate. Most mounted Secrets hold one, which cert-manager or
// the program issues after the installation. secret is nil for a projected volume.
func mountCertificates(p *agent.Pod, mount corev1.VolumeMount, secret *corev1.SecretVolumeSource) {
	inSubPath := func(item corev1.KeyToPath) bool { return strings.HasPrefix(item.Path, path.Clean(mount.SubPath)+"/") }
	isFile := mount.SubPath != "" && (secret == nil || !slices.ContainsFunc(secret.Items, inSubPath))
	isOptional := secret != nil && secret.Optional != nil && *secret.Optional // the program creates this Secret itself
	at, list := mount.MountPath, &p.Certificates
	switch {
	case isFile && !slices.Contains(certificateFiles, path.Base(at)):
		return
	case isFile && isOptional: // Pod.Secrets has only folders
		at = path.Dir(at)
	case isFile:
		at, list = path.Clean(at), &p.CertificateFiles
	}
	if !slices.Contains(*list, at) {
		*list = append(*list, at)
	}
	if isOptional {
		if p.Secrets == nil {
			p.Secrets = map[string]string{}
		}
		p.Secrets[secret.SecretName] = at
	}
}

// mountRenamedCertificates adds the certificates and keys to which the items of a Secret's volume give other names.
func mountRenamedCertificates(p *agent.Pod, mount corev1.VolumeMount, secret *corev1.SecretVolumeSource) {
	if secret == nil {
		return
	}
	for _, item := range secret.Items {
		at, mounted := mountedPath(mount, path.Clean(item.Path))
		isRenamed := slices.Contains(certificateFiles, item.Key) && !slices.Contains(certificateFiles, path.Base(at))
		if mounted && isRenamed && path.Ext(at) == path.Ext(item.Key) && p.Files[at] == "" {
			p.CertificateFiles = append(p.CertificateFiles, at)
		}
	}
}
