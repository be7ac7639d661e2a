package scenario

import "github.com/vmreplay/vmreplay/sim/internal/scenario/syntax"

func (d *document) leaks(to *[]string) syntax.Field {
	return d.Texts("allowedLeaks", "functions whose goroutines may outlive their process", "function", to).Explained(
		`Some libraries start goroutines that cannot be stopped. The no-leak check prints the stack of each leaked goroutine. To allow one, list a function from that stack, or part of its name. Other leaks are still reported.`,
		`given:
  allowedLeaks: ["metrics.(*Reporter).flushLoop"]`)
}
