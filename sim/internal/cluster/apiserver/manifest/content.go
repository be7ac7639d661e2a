package manifest

import (
	"fmt"
	"strings"

	"go.yaml.in/yaml/v3"
	utilyaml "k8s.io/apimachinery/pkg/util/yaml"
)

// Content converts an object to decoded JSON, with the decoder of kubectl. That decoder reads YAML 1.1, so yes is a boolean.
// It keeps a date as it is written, and turns a key such as 9000 into a string.
func Content(node *yaml.Node) (content map[string]any, err error) {
	document, err := anchorNames{}.standalone(node)
	if err != nil {
		return nil, err
	}
	text, err := yaml.Marshal(document)
	if err != nil {
		return nil, err
	}
	err = utilyaml.Unmarshal(text, &content)
	return content, err
}

// anchorNames holds the anchors that a document has defined so far. Each gets a new name, because a file may reuse one.
type anchorNames map[*yaml.Node]string

// standalone returns a copy of a node that is a document by itself: an item of a list may refer to an anchor in another item.
// The copy has no comments, and no scalar of several lines, whose layout the encoder may change.
func (names anchorNames) standalone(node *yaml.Node) (*yaml.Node, error) {
	if node.Kind == yaml.AliasNode {
		node = node.Alias
	}
	if name, isDefined := names[node]; isDefined {
		return &yaml.Node{Kind: yaml.AliasNode, Value: name}, nil
	}
	copied := &yaml.Node{Kind: node.Kind, Value: node.Value}
	if node.Anchor != "" {
		copied.Anchor = fmt.Sprint("a", len(names))
		names[node] = copied.Anchor
	}
	if node.Style&yaml.TaggedStyle != 0 {
		copied.Tag = node.Tag
		copied.Style = yaml.TaggedStyle
	}
	isText := node.Style&^yaml.TaggedStyle != 0 || strings.Contains(node.Value, "\n")
	if node.Kind == yaml.ScalarNode && isText {
		copied.Style |= yaml.DoubleQuotedStyle
	}
	for _, child := range node.Content {
		one, err := names.standalone(child)
		if err != nil {
			return nil, err
		}
		copied.Content = append(copied.Content, one)
	}
	return copied, checkKeys(node)
}

// checkKeys rejects a mapping that has a key twice. The decoder would keep the last value, and its strict mode also rejects
// a key that overrides a merged one.
func checkKeys(node *yaml.Node) error {
	if node.Kind != yaml.MappingNode {
		return nil
	}
	lines := map[string]int{}
	for i := 0; i < len(node.Content); i += 2 {
		key := node.Content[i]
		if first, isRepeated := lines[key.Value]; isRepeated {
			return fmt.Errorf("line %d: mapping key %q already defined at line %d", key.Line, key.Value, first)
		}
		lines[key.Value] = key.Line
	}
	return nil
}
