package agent

import (
	"encoding/json"
	"fmt"
	"os"
)

// EnvPod is the environment variable that names the file read by GivenPod. It lets one binary serve
// an installation that starts the same program several times with different arguments.
const EnvPod = "VMREPLAY_POD"

// podJSON is the JSON form of a Pod. Files are bytes because they may be binary.
type podJSON struct {
	Pod
	Files map[string][]byte
}

// MarshalPod encodes a pod for GivenPod.
func MarshalPod(p Pod) ([]byte, error) {
	text := podJSON{Pod: p, Files: map[string][]byte{}}
	for name, content := range p.Files {
		text.Files[name] = []byte(content)
	}
	return json.Marshal(text)
}

// GivenPod reads the pod from the file that EnvPod names.
func GivenPod() Pod {
	pod, err := readPod(os.Getenv(EnvPod))
	if err != nil {
		panic(fmt.Sprintf("lockstep.GivenPod: expected a file with a pod in $%s: %v", EnvPod, err))
	}
	return pod
}

// PodGivenTo returns the pod that a child with some variables runs in, if its binding uses GivenPod.
func PodGivenTo(getenv func(name string) string) (Pod, error) {
	pod, err := readPod(getenv(EnvPod))
	return pod.forProcessWith(getenv), err
}

func readPod(file string) (Pod, error) {
	var text podJSON
	content, err := os.ReadFile(file)
	if err == nil {
		err = json.Unmarshal(content, &text)
	}
	text.Pod.Files = map[string]string{}
	for name, content := range text.Files {
		text.Pod.Files[name] = string(content)
	}
	return text.Pod, err
}
