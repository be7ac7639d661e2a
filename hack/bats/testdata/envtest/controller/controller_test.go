package controller

import (
	"os"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/envtest"

	"github.com/vmreplay/vmreplay/hack/bats/testdata/envtest/suite"
)

func TestParallelWithoutWebhook(t *testing.T) {
	c := suite.Start(t, &envtest.Environment{})
	suite.Barrier(t, "started")
	if configMap := suite.CreateObjects(t, c); len(configMap.Labels) > 0 {
		t.Errorf("the other suite's webhook added labels: %v", configMap.Labels)
	}
	suite.Barrier(t, "created")
}

func TestEnvironmentsOfOnePackage(t *testing.T) {
	suite.CreateObjects(t, suite.Start(t, &envtest.Environment{}))
	suite.CreateObjects(t, suite.Start(t, &envtest.Environment{}))
}

func TestUsersAndFlags(t *testing.T) {
	env := &envtest.Environment{}
	env.ControlPlane.GetAPIServer().Configure().Set("feature-gates", "Example=true")
	suite.Start(t, env)
	user, err := env.AddUser(envtest.User{Name: "developer"}, nil)
	suite.Must(t, err)
	c, err := client.New(user.Config(), client.Options{})
	suite.Must(t, err)
	suite.CreateObjects(t, c)
}

// TestNodes logs the number of nodes, which depends on the flags of serve.
func TestNodes(t *testing.T) {
	var nodes corev1.NodeList
	suite.Must(t, suite.Start(t, &envtest.Environment{}).List(t.Context(), &nodes))
	t.Logf("%d nodes", len(nodes.Items))
}

// TestCrash exits without stopping its environment.
func TestCrash(t *testing.T) {
	env := &envtest.Environment{}
	suite.Start(t, env)
	suite.Must(t, os.WriteFile(os.Getenv("ADDRESS_FILE"), []byte(env.Config.Host), 0o600))
	os.Exit(1)
}
