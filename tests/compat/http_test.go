package compat

import (
	"fmt"
	"go/ast"
	"slices"
	"strings"
	"testing"
)

func routes(t *testing.T, tr *tree) []string {
	return perProgram(t, tr, func(p program) []string {
		var patterns []string
		for d, call := range p.calls("http.ServeMux).Handle", "http.ServeMux).HandleFunc", "http.Handle", "http.HandleFunc") {
			if d.text(call.Args[0]) == "" {
				t.Fatalf("%v: the route is not a constant", d.object)
			}
			patterns = append(patterns, d.text(call.Args[0]))
		}
		return patterns
	})
}

// metrics lists names, labels and types. A scrape would miss the metrics that appear only during a fault, so they are
// read from the calls of the constructors that wrap prometheus.NewDesc.
func metrics(t *testing.T, tr *tree) []string {
	return perProgram(t, tr, func(p program) []string {
		var entries []string
		for constructor, desc := range p.calls("/prometheus.NewDesc") {
			firstLabel := constructor.parameter(desc.Args[2])
			if firstLabel < 0 {
				t.Fatalf("%v: expected a metric constructor with the labels as its last parameter", constructor.object)
			}
			for caller, call := range p.callers(constructor) {
				name := constructor.concatenate(desc.Args[0], caller, call)
				labels := caller.constants(call.Args[firstLabel:]...)
				slices.Sort(labels)
				entries = append(entries, fmt.Sprintf("%s{%s} %s", name, strings.Join(labels, ","), metricType(constructor)))
			}
		}
		return entries
	})
}

// concatenate evaluates a sum of string constants and parameters for one call of the declared function.
func (d declaration) concatenate(e ast.Expr, caller declaration, call *ast.CallExpr) string {
	if sum, ok := e.(*ast.BinaryExpr); ok {
		return d.concatenate(sum.X, caller, call) + d.concatenate(sum.Y, caller, call)
	}
	if i := d.parameter(e); i >= 0 {
		return caller.text(call.Args[i])
	}
	return d.text(e)
}

func metricType(constructor declaration) string {
	for e := range within[*ast.SelectorExpr](constructor.syntax) {
		if strings.HasSuffix(constructor.TypeOf(e).String(), "/prometheus.ValueType") {
			return strings.ToLower(strings.TrimSuffix(e.Sel.Name, "Value"))
		}
	}
	return "untyped"
}
