package v1alpha2

import (
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// VirtualMachine is a Deckhouse virtual machine.
type VirtualMachine struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	Spec   VirtualMachineSpec   `json:"spec"`
	Status VirtualMachineStatus `json:"status,omitempty"`
}

// VirtualMachineList is a list of VirtualMachines.
type VirtualMachineList = List[VirtualMachine, *VirtualMachine]

// VirtualMachineSpec describes the desired VM and where it may run.
type VirtualMachineSpec struct {
	// RunPolicy determines when the VM should run.
	RunPolicy RunPolicy `json:"runPolicy,omitempty"`

	// VirtualMachineClassName names the class whose placement rules are added to the VM's.
	VirtualMachineClassName string `json:"virtualMachineClassName"`

	CPU             CPUSpec          `json:"cpu"`
	Memory          MemorySpec       `json:"memory"`
	BlockDeviceRefs []BlockDeviceRef `json:"blockDeviceRefs"`

	// NodeSelector lists the labels that a node must have.
	NodeSelector map[string]string `json:"nodeSelector,omitempty"`
	Affinity     *VMAffinity       `json:"affinity,omitempty"`
	// Tolerations lets the VM run on nodes with matching taints.
	Tolerations               []corev1.Toleration               `json:"tolerations,omitempty"`
	TopologySpreadConstraints []corev1.TopologySpreadConstraint `json:"topologySpreadConstraints,omitempty"`
	PriorityClassName         string                            `json:"priorityClassName,omitempty"`

	// TerminationGracePeriodSeconds is how long the guest may take to shut down.
	TerminationGracePeriodSeconds *int64 `json:"terminationGracePeriodSeconds,omitempty"`
}

// RunPolicy determines when a VM should run: always, never, on request, or always unless it was
// stopped manually.
type RunPolicy string

// The run policies.
const (
	AlwaysOnPolicy                RunPolicy = "AlwaysOn"
	AlwaysOffPolicy               RunPolicy = "AlwaysOff"
	ManualPolicy                  RunPolicy = "Manual"
	AlwaysOnUnlessStoppedManually RunPolicy = "AlwaysOnUnlessStoppedManually"
)

// CPUSpec is the processor of a VM.
type CPUSpec struct {
	Cores int `json:"cores"`
}

// MemorySpec is the memory of a VM.
type MemorySpec struct {
	Size resource.Quantity `json:"size"`
}

// BlockDeviceRef names a disk or an image of a VM.
type BlockDeviceRef struct {
	Kind string `json:"kind"`
	Name string `json:"name"`
}

// VMAffinity holds a VM's node affinity, and its affinity and anti-affinity to other VMs and pods.
type VMAffinity struct {
	NodeAffinity                     *corev1.NodeAffinity          `json:"nodeAffinity,omitempty"`
	VirtualMachineAndPodAffinity     *VirtualMachineAndPodAffinity `json:"virtualMachineAndPodAffinity,omitempty"`
	VirtualMachineAndPodAntiAffinity *VirtualMachineAndPodAffinity `json:"virtualMachineAndPodAntiAffinity,omitempty"`
}

// VirtualMachineAndPodAffinity is the same as a pod's affinity or anti-affinity, except for one
// field name.
type VirtualMachineAndPodAffinity struct {
	Required  []corev1.PodAffinityTerm           `json:"requiredDuringSchedulingIgnoredDuringExecution,omitempty"`
	Preferred []WeightedVirtualMachineAndPodTerm `json:"preferredDuringSchedulingIgnoredDuringExecution,omitempty"`
}

// WeightedVirtualMachineAndPodTerm is a preferred affinity term with its weight.
type WeightedVirtualMachineAndPodTerm struct {
	Weight int32                  `json:"weight"`
	Term   corev1.PodAffinityTerm `json:"virtualMachineAndPodAffinityTerm"`
}

// VirtualMachineStatus is the observed state of a VM.
type VirtualMachineStatus struct {
	Phase MachinePhase `json:"phase,omitempty"`
	// Node is the node that the VM runs on.
	Node string `json:"nodeName,omitempty"`
	// RestartAwaitingChanges are the changes that a restart would apply.
	RestartAwaitingChanges []AwaitingChange   `json:"restartAwaitingChanges,omitempty"`
	Conditions             []metav1.Condition `json:"conditions,omitempty"`
	ObservedGeneration     int64              `json:"observedGeneration,omitempty"`
}

// AwaitingChange is one field of the spec that was added, removed or replaced.
type AwaitingChange struct {
	Operation string `json:"operation"`
	Path      string `json:"path"`
}

// MachinePhase is the state of a VM in one word.
type MachinePhase string

// The phases that the controller sets.
const (
	MachinePending     MachinePhase = "Pending"
	MachineStarting    MachinePhase = "Starting"
	MachineRunning     MachinePhase = "Running"
	MachineStopping    MachinePhase = "Stopping"
	MachineStopped     MachinePhase = "Stopped"
	MachineTerminating MachinePhase = "Terminating"
	MachineMigrating   MachinePhase = "Migrating"
	MachinePause       MachinePhase = "Pause"
)

// VirtualMachineClass holds the rules shared by all VMs of a class.
type VirtualMachineClass struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	Spec   VirtualMachineClassSpec   `json:"spec"`
	Status VirtualMachineClassStatus `json:"status,omitempty"`
}

// VirtualMachineClassList is a list of VirtualMachineClasses.
type VirtualMachineClassList = List[VirtualMachineClass, *VirtualMachineClass]

// VirtualMachineClassSpec describes where VMs of the class may run.
type VirtualMachineClassSpec struct {
	NodeSelector NodeSelector `json:"nodeSelector,omitempty"`
	// Tolerations are added to those of the VM.
	Tolerations []corev1.Toleration `json:"tolerations,omitempty"`
	CPU         ClassCPU            `json:"cpu"`
}

// NodeSelector selects nodes by their labels. All labels and expressions must match.
type NodeSelector struct {
	MatchLabels      map[string]string                `json:"matchLabels,omitempty"`
	MatchExpressions []corev1.NodeSelectorRequirement `json:"matchExpressions,omitempty"`
}

// ClassCPU is the processor that VMs of the class see.
type ClassCPU struct {
	Type CPUType `json:"type,omitempty"`
	// Model names the CPU model when Type is CPUTypeModel.
	Model string `json:"model,omitempty"`
}

// CPUType selects where the CPU model comes from.
type CPUType string

// The CPU types that the controller distinguishes.
const (
	CPUTypeHost            CPUType = "Host"
	CPUTypeHostPassthrough CPUType = "HostPassthrough"
	CPUTypeModel           CPUType = "Model"
)

// VirtualMachineClassStatus is the observed state of a class.
type VirtualMachineClassStatus struct {
	Phase      ClassPhase         `json:"phase"`
	Conditions []metav1.Condition `json:"conditions,omitempty"`
}

// ClassPhase shows whether VMs of the class can be created.
type ClassPhase string

// ClassReady is the phase of a class whose VMs can be created.
const ClassReady ClassPhase = "Ready"
