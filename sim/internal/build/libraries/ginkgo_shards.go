package libraries

// ginkgoShardsSource is the part of ginkgoSpecs that serves vmreplay test --shard. It removes the specs of other shards
// before Ginkgo counts them, so that no report of Ginkgo calls them skipped, and BeforeSuite does not run for them.
const ginkgoShardsSource = `package internal

import (
	"reflect"

	"github.com/onsi/ginkgo/v2/types"
)

var vmreplayHasNodes bool

var vmreplayOnDivide func(textsAndPlaces [][2]string, groups []uint, isSelected []bool) (isOwn []bool)

func (suite *Suite) vmreplayDivide(specs Specs) Specs {
	if vmreplayOnDivide == nil {
		return specs
	}
	var textsAndPlaces [][2]string
	var groups []uint
	var isSelected []bool
	for _, spec := range specs {
		leaf := spec.FirstNodeWithType(types.NodeTypeIt)
		group := spec.Nodes.FirstNodeMarkedOrdered()
		if group.IsZero() {
			group = leaf
		}
		textsAndPlaces = append(textsAndPlaces, [2]string{vmreplayText(spec), leaf.CodeLocation.String()})
		groups = append(groups, group.ID)
		isSelected = append(isSelected, !spec.Skip)
	}
	own := Specs{}
	for i, isOwn := range vmreplayOnDivide(textsAndPlaces, groups, isSelected) {
		if isOwn {
			own = append(own, specs[i])
		}
	}
	// --fail-on-empty is about the whole suite. Versions before 2.18 lack the field.
	failOnEmpty := reflect.ValueOf(&suite.config).Elem().FieldByName("FailOnEmpty")
	if failOnEmpty.IsValid() && specs.CountWithoutSkip() > 0 {
		failOnEmpty.SetBool(false)
	}
	return own
}
`
