// This file recognises an election in PostgreSQL, and finds the SQL that creates its tables.

package draft

import (
	"fmt"
	"go/ast"
	"go/types"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"

	"scrutineer/lists"
	"scrutineer/rewriter/patch"
	"scrutineer/rewriter/query"
	"scrutineer/rewriter/try"
)

const (
	postgresDrivers = patch.LibPQ + "|" + patch.PGX + "(/.*)?|gorm.io/driver/postgres"
	sqlLibraries    = postgresDrivers + "|" + patch.SQL + "|github.com/jmoiron/sqlx|gorm.io/gorm"
	leaseStatements = `(?s:.*advisory_(xact_)?lock.*|` +
		`.*\b(insert\s+into|update)\s+\S*(lease|lock|leader|elect).*)`
	dsnNames = ".*(dsn|data_?source(name)?|conn(ection)?_?(str(ing)?|info))|" +
		"(.*[-_.])?(database|db|pg|postgres(ql)?)[-_]?ur[li]"
	usualDSN = "postgres://app@postgres/app"
)

var (
	writtenTable = regexp.MustCompile(`(?im)(?:\binsert\s+into|^\s*update)\s+(?:\w+\.)?"?(\w+)`)
	ownDDL       = regexp.MustCompile(`(?i)\bcreate\s+(unlogged\s+)?table\b`)
)

func isPostgres(c *patch.Client) bool { return c != nil && c.Name == "Postgres" }

// isPostgresDriver tells PostgreSQL from the other servers behind database/sql.
func isPostgresDriver(path string) bool { return matches(postgresDrivers, path) }

func (o *outline) callsPostgres(f types.Object) bool {
	return query.Contains(o.bodies[f], func(call *ast.CallExpr) bool {
		return isPostgres(o.clientOf(o.objectOf(call.Fun)))
	})
}

// textsIn returns the constant texts of this code, sorted.
func (o *outline) textsIn(code reach) []string {
	all := map[string]bool{}
	see := func(e ast.Expr) {
		if text, ok := o.textOf(e); ok {
			all[text] = true
		}
	}
	for x := range code {
		if o.bodies[x] != nil {
			eachBelow(o.bodies[x], see)
		}
	}
	eachNode(o, func(s *ast.ValueSpec) {
		if v, ok := o.Info.Defs[s.Names[0]].(*types.Var); ok && code[v] {
			eachBelow(s, see)
		}
	})
	return lists.SortedKeys(all)
}

func leaseStatementsIn(texts []string) (all []string) {
	for _, text := range texts {
		if matches(leaseStatements, text) {
			all = append(all, text)
		}
	}
	return all
}

func postgresText(name string) string {
	if matches(dsnNames+"|ur[li]", name) {
		return strconv.Quote(usualDSN)
	} else if matches("(db|sql)?_?driver_?(name)?", name) {
		return `"postgres"`
	}
	return ""
}

// schemaOptions returns the fields of sim.StoreOptions that create the election's tables.
func (d *drafter) schemaOptions() (options []string) {
	texts := d.textsIn(d.code)
	all, statements := strings.Join(texts, "\n"), strings.Join(leaseStatementsIn(texts), "\n")
	if statements == "" {
		statements = all
	}
	tables := map[string]bool{}
	for _, match := range writtenTable.FindAllStringSubmatch(statements, -1) {
		tables[match[1]] = true
	}
	names := strings.Join(lists.SortedKeys(tables), "|")
	if names == "" {
		return nil
	} else if path := d.migrationsOf(names); path != "" {
		return []string{fmt.Sprintf("Migrations: %q", path)}
	} else if ownDDL.MatchString(all) {
		return nil
	}
	return []string{"Schema: " + d.fillIn(types.Typ[types.String],
		"the SQL that creates "+strings.ReplaceAll(names, "|", " and "))}
}

// migrationsOf returns the first file that creates a table. Scrutineer takes its folder if need be.
func (d *drafter) migrationsOf(tables string) string {
	creates := regexp.MustCompile(`(?is)\bcreate\s+(unlogged\s+)?table\s+(if\s+not\s+exists\s+)?` +
		`(\w+\.)?"?(` + tables + `)\b`)
	for _, name := range d.project.FilesWith(".sql") {
		if text, _ := os.ReadFile(name); creates.Match(text) { // An unreadable file creates nothing.
			return try.Must(filepath.Rel(d.Root.Dir, name))
		}
	}
	return ""
}
