package story

import "github.com/vmreplay/vmreplay/sim/story/syntax"

func (d *document) leaks(to *[]string) syntax.Field {
	return d.Texts("allowedLeaks", "functions whose goroutines may stay when their process has ended", "function", to).Formerly("leaks").Explained(
		`Some libraries start goroutines that nobody can stop. The check no-leak names what such a goroutine runs: with a function of it here, or a part of its name, it may stay. All others are still found.`,
		`given:
  allowedLeaks: ["metrics.(*Reporter).flushLoop"]`)
}
