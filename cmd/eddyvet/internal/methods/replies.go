package methods

import (
	"fmt"
	"go/ast"
	"go/constant"
	"go/types"
	"slices"

	"golang.org/x/tools/go/types/typeutil"

	"eddy/cmd/eddyvet/internal/api"
)

// clientRequests are the types of the requests that Maelstrom's clients send. Each of them wants a reply.
var clientRequests = []string{
	"add", "broadcast", "cas", "commit_offsets", "echo", "generate", "list_committed_offsets", "poll", "read", "send",
	"topology", "txn", "write",
}

// withoutReply has the members of a node.Request through which no reply can be sent.
var withoutReply = map[string]bool{"From": true, "Body": true, "Deadline": true, "WantsReply": true}

// checkReplies reports the methods that get the requests of clients, and can neither reply nor pass them on. The
// requests of peers may need no reply, so the runtime checks those.
func (c *checker) checkReplies() {
	var routes []*ast.CallExpr
	mentions := map[string]int{}
	for _, file := range c.pass.Files {
		for n := range ast.Preorder(file) {
			e, _ := n.(ast.Expr)
			mentions[c.text(e)]++
			if name := c.calleeName(e); name == api.Node+".Handle" || name == api.Node+".HandleByKey" {
				routes = append(routes, e.(*ast.CallExpr))
			}
		}
	}

	for _, route := range routes {
		if len(route.Args) < 4 { // The arguments are the results of another call.
			continue
		}

		// A type that the package mentions again may be one that only its peers send, as "add" in a broadcast node.
		typ := c.text(route.Args[1])
		fromClients := typ == "broadcast" || (slices.Contains(clientRequests, typ) && mentions[typ] == 1)
		d := c.methodOf(route.Args[len(route.Args)-1])
		if fromClients && d != nil && c.dropsRequest(d) {
			problem := fmt.Sprintf("%s never replies to its request, so clients that send %q time out",
				d.Name.Name, typ)
			c.report(d.Name.Pos(), problem, "call the request's Reply, or use node.Accept or node.Serve")
		}
	}
}

// text returns the value of a constant string, and "" for any other expression. e may be nil.
func (c *checker) text(e ast.Expr) string {
	if v := c.pass.TypesInfo.Types[e].Value; v != nil && v.Kind() == constant.String {
		return constant.StringVal(v)
	}
	return ""
}

// calleeName returns the name of the function that e calls, or "". e may be nil.
func (c *checker) calleeName(e ast.Expr) string {
	if call, ok := e.(*ast.CallExpr); ok {
		return api.Name(typeutil.StaticCallee(c.pass.TypesInfo, call))
	}
	return ""
}

// methodOf returns the declaration of m if e is actor.To(m), and otherwise nil.
func (c *checker) methodOf(e ast.Expr) *ast.FuncDecl {
	if c.calleeName(e) != api.To {
		return nil
	}

	selector, _ := ast.Unparen(e.(*ast.CallExpr).Args[0]).(*ast.SelectorExpr)
	selection := c.pass.TypesInfo.Selections[selector]
	if selection == nil || selection.Kind() != types.MethodExpr {
		return nil
	}
	return c.declared[selection.Obj().(*types.Func).Origin()]
}

// dropsRequest reports whether a method only reads the request that is its one parameter.
func (c *checker) dropsRequest(d *ast.FuncDecl) bool {
	request := c.pass.TypesInfo.Defs[d.Name].(*types.Func).Signature().Params().At(0)
	return onlySelects(c.pass.TypesInfo, d.Body, request, withoutReply)
}
