package stages

import (
	"fmt"
	"math"
	"reflect"

	"github.com/google/cel-go/cel"
	"github.com/google/cel-go/common/operators"
	"github.com/google/cel-go/common/types"
	"github.com/google/cel-go/common/types/ref"
	"github.com/google/cel-go/common/types/traits"
	"k8s.io/apimachinery/pkg/api/resource"
)

var quantityType = cel.ObjectType("kubernetes.Quantity",
	traits.AdderType, traits.SubtractorType, traits.NegatorType, traits.MultiplierType, traits.DividerType, traits.ComparerType)

// quantityFunctions declares KWOK's Quantity("1Gi") with its operators and conversions. The
// operators need no binding: CEL dispatches them to the methods of quantity.
func quantityFunctions() []cel.EnvOption {
	one, two := []*cel.Type{quantityType}, []*cel.Type{quantityType, quantityType}
	parse := cel.UnaryBinding(func(text ref.Val) ref.Val {
		q, err := resource.ParseQuantity(string(text.(types.String)))
		if err != nil {
			return types.WrapErr(err)
		}
		return quantity{q}
	})
	all := []cel.EnvOption{
		cel.Function("Quantity", cel.Overload("quantity", []*cel.Type{cel.StringType}, quantityType, parse),
			cel.MemberOverload("string_quantity", []*cel.Type{cel.StringType}, quantityType, parse)),
	}
	operator := func(name string, operands []*cel.Type, result *cel.Type) {
		all = append(all, cel.Function(name, cel.Overload(fmt.Sprint("quantity", name, operands), operands, result)))
	}
	operator(operators.Negate, one, quantityType)
	operator(operators.Add, two, quantityType)
	operator(operators.Subtract, two, quantityType)
	for _, name := range []string{operators.Less, operators.LessEquals, operators.Greater, operators.GreaterEquals} {
		operator(name, two, cel.BoolType)
	}
	for _, factor := range []*cel.Type{cel.IntType, cel.UintType, cel.DoubleType} {
		operator(operators.Multiply, []*cel.Type{quantityType, factor}, quantityType)
		operator(operators.Divide, []*cel.Type{quantityType, factor}, quantityType)
	}
	for _, to := range []*cel.Type{cel.DoubleType, cel.StringType} {
		all = append(all, cel.Function(to.TypeName(), cel.Overload("quantity_to_"+to.TypeName(), one, to,
			cel.UnaryBinding(func(q ref.Val) ref.Val { return q.ConvertToType(to) }))))
	}
	return all
}

// A quantity is a resource.Quantity as a CEL value. Its methods implement ref.Val and the traits of
// quantityType.
type quantity struct{ amount resource.Quantity }

func (quantity) Type() ref.Type { return quantityType }
func (q quantity) Value() any   { return q.amount.AsApproximateFloat64() }

func (quantity) ConvertToNative(to reflect.Type) (any, error) {
	return nil, fmt.Errorf("cannot convert a Quantity to %v", to)
}

func (q quantity) ConvertToType(to ref.Type) ref.Val {
	switch to {
	case types.DoubleType:
		return types.Double(q.amount.AsApproximateFloat64())
	case types.StringType:
		return types.String(q.amount.String())
	case types.TypeType:
		return quantityType
	}
	return types.NewErr("cannot convert a Quantity to %s", to.TypeName())
}

func (q quantity) Equal(other ref.Val) ref.Val { return types.Bool(q.Compare(other) == types.IntZero) }

func (q quantity) Compare(other ref.Val) ref.Val {
	o, ok := other.(quantity)
	if !ok {
		return types.MaybeNoSuchOverloadErr(other)
	}
	return types.Int(q.amount.Cmp(o.amount))
}

func (q quantity) Add(other ref.Val) ref.Val { return q.combine(other, (*resource.Quantity).Add) }

func (q quantity) Subtract(other ref.Val) ref.Val { return q.combine(other, (*resource.Quantity).Sub) }

func (q quantity) Negate() ref.Val { return quantity{}.Subtract(q) }

func (q quantity) combine(other ref.Val, operation func(*resource.Quantity, resource.Quantity)) ref.Val {
	o, ok := other.(quantity)
	if !ok {
		return types.MaybeNoSuchOverloadErr(other)
	}
	result := q.amount.DeepCopy()
	operation(&result, o.amount)
	return quantity{result}
}

func (q quantity) Multiply(by ref.Val) ref.Val {
	return q.scale(by, func(milli, n float64) float64 { return milli * n })
}

func (q quantity) Divide(by ref.Val) ref.Val {
	return q.scale(by, func(milli, n float64) float64 { return milli / n })
}

// scale applies an operation with a number and, like KWOK, truncates the result to thousandths.
func (q quantity) scale(by ref.Val, operation func(milli, n float64) float64) ref.Val {
	if t := by.Type(); t != types.IntType && t != types.UintType && t != types.DoubleType {
		return types.MaybeNoSuchOverloadErr(by)
	}
	milli := operation(math.Round(q.amount.AsApproximateFloat64()*1000), float64(by.ConvertToType(types.DoubleType).(types.Double)))
	if math.IsNaN(milli) || math.Abs(milli) >= math.MaxInt64 {
		return types.NewErr("the Quantity is out of range")
	}
	return quantity{*resource.NewMilliQuantity(int64(milli), resource.DecimalSI)}
}
