// This file describes the clients of PostgreSQL. database/sql, pgx and their pools are rewritten
// with the user's code. Beneath them, lib/pq gets other connections, and pgconn another socket.

package patch

const (
	// SQL is the import path of database/sql, and CopyOfSQL is the path of its rewritten copy.
	SQL, CopyOfSQL = "database/sql", "rewritten/database/sql"
	// PGX is the import path of pgx.
	PGX = "github.com/jackc/pgx/v5"
	// LibPQ is the import path of lib/pq.
	LibPQ = "github.com/lib/pq"

	puddle = "github.com/jackc/puddle/v2"
)

func postgresClient() *Client {
	const (
		listens  = "a search never sends a notification; replace the function that listens"
		connects = "only its older way to connect is played; let the adapter connect with "
	)
	return &Client{Name: "Postgres", Entries: []string{SQL, PGX},
		Tested:    []testedRange{{PGX, "5.5", "5"}, {LibPQ, "1.10", "1"}},
		Rewritten: []string{CopyOfSQL, PGX, PGX + "/pgxpool", PGX + "/stdlib", puddle},
		NotRewritten: []string{LibPQ + "/...", PGX + "/pgconn/...", PGX + "/pgtype/...",
			PGX + "/internal/...", "github.com/prometheus/..."},
		Refused: map[string]string{
			LibPQ + ".NewListener": listens, LibPQ + ".NewDialListener": listens,
			LibPQ + ".NewListenerConn":    listens,
			LibPQ + ".NewConnectorConfig": connects + "NewConnector",
			PGX + ".Connect2":             connects + "pgx.Connect",
			PGX + "/pgconn.Connect2":      connects + "pgconn.Connect",
			PGX + "/pgxpool.New2":         connects + "pgxpool.New"},
		Patches: map[string][]Patch{
			CopyOfSQL: sqlPatches,
			LibPQ: {{File: "postgres/patches/pq/pq.go", Replaces: "DialOpen"},
				{File: "postgres/patches/pq/connector.go", AppliesIf: declares("Connector.dialer"),
					RequiredFrom: "1.2", Replaces: "NewConnector (*Connector).Connect",
					Edits: []Edit{{"Connector.dialer", `Dialer`, "$0; simName string"}}}},
			PGX:                           pgxPatches,
			PGX + "/pgconn":               pgconnPatches,
			PGX + "/pgxpool":              poolPatches,
			PGX + "/internal/stmtcache":   cachePatches,
			puddle:                        puddlePatches,
			"github.com/jackc/pgpassfile": passfilePatches,
		}}
}

var sqlPatches = []Patch{{File: "postgres/patches/sql/sql.go",
	Replaces: "Register Open (*DB).SetConnMaxLifetime (*DB).SetConnMaxIdleTime",
	Edits: []Edit{
		{Anywhere, `(?m)^(var Err\w+ = )errors\.New\(`, "${1}simKept("},
		{Anywhere, `createdAt:\s+(nowFunc|time\.Now)\(\)`, "createdAt: simNow(db.maxLifetime)"},
		{Anywhere, `(returnedAt(:| =)) (nowFunc|time\.Now)\(\)`, "$1 simNow(db.maxIdleTime)"}}},
	scanContextPatch}

var scanContextPatch = Patch{File: "postgres/patches/sql/scan_context.go",
	AppliesIf: declares("ConvertAssign"),
	Edits: []Edit{{Anywhere, `"database/sql/internal"`, ""},
		{Anywhere, `internal\.NewScanContext`, "simScanContext"},
		{Anywhere, `internal\.ScanContextValue\(internal\.ScanContext`, "simScanValue("}}}

var pgxPatches = []Patch{{File: "postgres/patches/pgx/pgx.go",
	Replaces: `(*ExtendedQueryBuilder).chooseParameterFormatCode
		(*ExtendedQueryBuilder).appendResultFormat`,
	Edits: []Edit{{"(*Conn).Query", `resultFormats(ByOID)? = arg\b`, "_ = arg"}}}}

var pgconnPatches = []Patch{{File: "postgres/patches/pgconn/pgconn.go",
	Replaces: `ConnectConfig defaultSettings (*PgConn).asyncClose
		(*PgConn).CancelRequest (*PgConn).CheckConn (*PgConn).enterPotentialWriteReadDeadlock
		(*PgConn).exitPotentialWriteReadDeadlock`,
	Edits: []Edit{
		{Anywhere, `\.contextWatcher\.(Watch|Unwatch)\(`, ".sim$1("},
		{Anywhere, `case <-ctx\.Done\(\):`, "case <-simDone(ctx):"}}}}

var cachePatches = []Patch{{File: "postgres/patches/stmtcache/stmtcache.go",
	Replaces: "StatementName"}}

var passfilePatches = []Patch{{File: "postgres/patches/pgpassfile/pgpassfile.go",
	Replaces: "ReadPassfile"}}

// Old versions link nanotime to the runtime, so there is no body to replace.
var puddlePatches = []Patch{{File: "postgres/patches/puddle/puddle.go",
	Edits: []Edit{{Anywhere, `([(,:=]\s*)nanotime\(\)`, "${1}simNanotime()"}}},
	// Nothing reads this timestamp any more, and its age would multiply the states.
	{AppliesIf: declares("nanotime"),
		Edits: []Edit{{Anywhere, `(globalStart = )time\.Now\(\)`, "${1}time.Time{}"}}}}

var poolPatches = []Patch{{File: "postgres/patches/pgxpool/pgxpool.go",
	Replaces: "(*Pool).isExpired (*Pool).triggerHealthCheck",
	Edits: []Edit{
		{Anywhere, `(maxAgeTime: +)maxAgeTime`, "${1}simEnd(config, maxAgeTime)"},
		// The import of rand has to stay in use.
		{Anywhere, `(jitterSecs :=) rand\.Float64\(\)`, "_ = rand.Float64; $1 simJitter(config)"},
		{Anywhere, `conn\.PgConn\(\)\.CleanupDone\(\)`, "simCleanupDone()"},
		{Anywhere, `NewTicker\(p\.healthCheckPeriod\)`, "NewTicker(p.simPeriod())"}}}}
