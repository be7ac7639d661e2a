package manifest

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"

	"go.yaml.in/yaml/v3"
)

// A jsonParser parses JSON into YAML nodes, which record line and column. The YAML parser rejects
// some valid JSON that kubectl accepts: several objects in a row, surrogate pairs, leading tabs.
type jsonParser struct {
	*json.Decoder
	text                 []byte
	offset, line, column int // position of the last token read
}

// jsonDocuments parses a sequence of JSON objects. It reports false if text is anything else.
func jsonDocuments(text []byte) (all []*yaml.Node, ok bool) {
	if !bytes.HasPrefix(bytes.TrimSpace(text), []byte("{")) {
		return nil, false
	}
	p := jsonParser{Decoder: json.NewDecoder(bytes.NewReader(text)), text: text, line: 1, column: 1}
	p.UseNumber()
	for p.More() {
		node, err := p.value()
		if err != nil {
			return nil, false
		}
		all = append(all, node)
	}
	_, err := p.Token()
	return all, errors.Is(err, io.EOF)
}

func (p *jsonParser) value() (*yaml.Node, error) {
	node := p.nodeAtNextToken()
	token, err := p.Token()
	if err != nil {
		return nil, err
	}
	switch t := token.(type) {
	case json.Delim:
		if node.Kind = yaml.SequenceNode; t == '{' {
			node.Kind = yaml.MappingNode
		}
		for p.More() {
			child, err := p.value()
			if err != nil {
				return nil, err
			}
			node.Content = append(node.Content, child)
		}
		_, err = p.Token() // consume the closing bracket
	case string:
		node.Tag, node.Style, node.Value = "!!str", yaml.DoubleQuotedStyle, t
	case nil:
		node.Value = "null"
	default:
		node.Value = fmt.Sprint(t)
	}
	return node, err
}

func (p *jsonParser) nodeAtNextToken() *yaml.Node {
	start := len(p.text) - len(bytes.TrimLeft(p.text[p.InputOffset():], " \t\r\n,:"))
	for _, r := range string(p.text[p.offset:start]) {
		if p.column++; r == '\n' {
			p.line, p.column = p.line+1, 1
		}
	}
	p.offset = start
	return &yaml.Node{Kind: yaml.ScalarNode, Line: p.line, Column: p.column}
}
