// A patch is a file of ours that joins a package of a client library. Each function or method that
// it declares takes the place of the library's, which stays callable as real_NAME. So the user's
// own call of a constructor reaches our store, and so does a call from any dependency.

package patch

import (
	"go/ast"
	"regexp"
	"strings"

	"scrutineer/rewriter/query"
)

// With `//scrutineer:if TEXT`, a patch applies only to versions whose package has that text. With
// `unless`, it applies to the others.
var patchCondition = regexp.MustCompile(`(?m)^//scrutineer:(if|unless) (.+)$`)

func (f File) fits(library []File) bool {
	for _, match := range patchCondition.FindAllStringSubmatch(f.Text, -1) {
		isThere := false
		for _, one := range library {
			isThere = isThere || strings.Contains(one.Text, match[2])
		}
		if isThere != (match[1] == "if") {
			return false
		}
	}
	return true
}

// Patched returns the library's files and the patches of this folder.
func (c *Client) Patched(library, candidates []File) []File {
	var patches []File
	isReplaced := map[string]bool{}
	for _, patch := range candidates {
		if patch.Text = c.Moved(patch.Text); !patch.fits(library) {
			continue
		}
		for _, f := range query.FunctionsIn(patch.Parsed(0)) {
			isReplaced[query.DeclaredName(f)] = true
		}
		patch.Name = "zz_scrutineer_" + patch.Name
		patches = append(patches, patch)
	}
	for i, one := range library {
		names := map[ast.Node]string{}
		for _, f := range query.FunctionsIn(one.Parsed(0)) {
			if isReplaced[query.DeclaredName(f)] {
				names[f.Name] = "real_" + f.Name.Name
			}
		}
		library[i].Text = edited(one.Text, names)
	}
	return append(library, patches...)
}
