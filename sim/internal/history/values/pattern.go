package values

import (
	"regexp/syntax"
	"strings"

	"github.com/vmreplay/vmreplay/sim/internal/operator/discover/synthesis"
)

// maxLength limits the length of a generated string.
const maxLength = 256

// matching returns strings that may meet the pattern and the length limits of a node. They are the
// last resort, when nothing that the field's name suggests is accepted.
func matching(n *node) (all []any) {
	if n.pattern == "" && n.limits == nil && n.format == "" {
		return nil
	}
	var texts []string
	if n.pattern != "" || n.format != "" {
		texts = synthesis.StringsFor(n.format)
	}
	length := int(min(maxLength, max(1, n.limit("minLength", 1))))
	texts = append(texts, strings.Repeat("a", length), strings.Repeat("b", length))
	if re, err := syntax.Parse(n.pattern, syntax.Perl); err == nil {
		for i := range 2 * variants {
			var b strings.Builder
			writeMatch(&b, re, i%variants, 1+i/variants*(length-1))
			texts = append(texts, b.String())
		}
	}
	for _, text := range texts {
		if text != "" && n.acceptsString(text) {
			if safe, ok := harmlessText("", text); ok {
				all = append(all, safe)
			}
		}
	}
	return all
}

// writeMatch writes the ith string that matches a regular expression. An open-ended repetition
// occurs at least repeat times if it is not optional.
func writeMatch(b *strings.Builder, re *syntax.Regexp, i, repeat int) {
	times := 1
	switch re.Op {
	case syntax.OpLiteral:
		b.WriteString(string(re.Rune))
	case syntax.OpAnyChar, syntax.OpAnyCharNotNL:
		b.WriteRune(rune('a' + i))
	case syntax.OpCharClass:
		b.WriteRune(pick(re.Rune, i))
	case syntax.OpAlternate:
		writeMatch(b, re.Sub[i%len(re.Sub)], i, repeat)
		return
	case syntax.OpStar, syntax.OpQuest:
		times = min(i, 1)
	case syntax.OpPlus:
		times = repeat
	case syntax.OpRepeat:
		times = re.Min
	}
	for ; times > 0 && b.Len() < maxLength; times-- {
		for _, sub := range re.Sub {
			writeMatch(b, sub, i, repeat)
		}
	}
}

// pick returns the ith plain character of a class, which is given as pairs of bounds.
func pick(ranges []rune, i int) rune {
	var plain []rune
	for _, r := range "abcdefxyz1234567890ABCDEFGKMXYZhms-._" {
		for k := 0; k < len(ranges); k += 2 {
			if r >= ranges[k] && r <= ranges[k+1] {
				plain = append(plain, r)
			}
		}
	}
	switch {
	case len(plain) > 0:
		return plain[i%len(plain)]
	case len(ranges) > 0:
		return ranges[0]
	}
	return 'a'
}
