package scenario_test

import "testing"

func TestBadExpression(t *testing.T) {
	testBad(t, []bad{
		{
			name: "empty expression",
			text: `timeline: [{when: ' ', restart: ctl}]`,
			want: `story.yaml:1:19: when: expected an expression, found the text " "`,
		},
		{
			name: "misspelt function in an expression",
			text: `timeline: [{when: 'widgit("default/m").status.phase == "Running"', restart: ctl}]`,
			want: `story.yaml:1:26: when: unknown name "widgit" (did you mean "widget"?)`,
		},
		{
			name: "misspelt function in a block",
			text: `
timeline:
- when: |

    pod("a/b") != null &&
      widgit("default/m").status.phase == "Running"
  restart: ctl`,
			want: `story.yaml:5:13: when: unknown name "widgit" (did you mean "widget"?)`,
		},
		{
			name: "misspelt function in a folded text",
			text: `
timeline:
- when: >-
    pod("a/b") != null &&
    widgit("default/m").status.phase == "Running"
  restart: ctl`,
			want: `story.yaml:4:11: when: unknown name "widgit" (did you mean "widget"?)`,
		},
		{
			name: "misspelt function in double quotes",
			text: `timeline: [{when: "pod(\"a/b\") != null && widgit(\"default/m\") != null", restart: ctl}]`,
			want: `story.yaml:1:50: when: unknown name "widgit" (did you mean "widget"?)`,
		},
		{
			name: "misspelt function in single quotes",
			text: `timeline: [{when: 'pod(''a/b'') != null && widgit(''a/b'') != null', restart: ctl}]`,
			want: `story.yaml:1:50: when: unknown name "widgit" (did you mean "widget"?)`,
		},
		{
			name: "misspelt function in two plain lines",
			text: `
timeline:
- when: pod("a/b") != null &&
    widgit("default/m") != null
  restart: ctl`,
			want: `story.yaml:3:11: when: unknown name "widgit" (did you mean "widget"?)`,
		},
		{
			name: "unterminated expression",
			text: `
timeline:
- when: pod("a/b") != null &&
  restart: ctl`,
			want: `story.yaml:2:30: when: syntax error: mismatched input '<EOF>' expecting {'[', '{', '(', '.', '-', '!', 'true', 'false', 'null', NUM_FLOAT, NUM_INT, NUM_UINT, STRING, BYTES, IDENTIFIER}`,
		},
		{
			name: "behind an anchor and a tag",
			text: `timeline: [{when: &x !!str 'true && widgit("b") == null', restart: ctl}]`,
			want: `story.yaml:1:43: when: unknown name "widgit" (did you mean "widget"?)`,
		},
		{
			name: "through an alias",
			text: `
timeline:
- {when: &x 'widgit("b") == null', restart: ctl}
- {when: *x, restart: ctl}`,
			want: `story.yaml:2:20: when: unknown name "widgit" (did you mean "widget"?)`,
		},
		{
			name: "behind escapes of white space and letters",
			text: `timeline: [{when: "\x74rue \u0026\u0026\n\t\
    widgit('b') == null", restart: ctl}]`,
			want: `story.yaml:2:11: when: unknown name "widgit" (did you mean "widget"?)`,
		},
		{
			name: "lines that end as on Windows",
			text: "timeline:\r\n- when: |\r\n    true &&\r\n    widgit('b') == null\r\n  restart: ctl\r\n",
			want: `story.yaml:4:11: when: unknown name "widgit" (did you mean "widget"?)`,
		},
		{
			name: "block with an indentation of its own",
			text: `
timeline:
- when: |2

      true &&
    widgit('b') == null
  restart: ctl`,
			want: `story.yaml:5:11: when: unknown name "widgit" (did you mean "widget"?)`,
		},
		{
			name: "not a boolean",
			text: `expect: [{name: fine, never: 'pods().size()'}]`,
			want: `story.yaml:1:31: never: expected a boolean expression, found one of type int`,
		},
		{
			name: "list instead of an expression",
			text: `expect: [{name: fine, never: [a]}]`,
			want: `story.yaml:1:30: never: expected an expression, found a list`,
		},
	})
}
