//go:build scrutineer

// This patch lets pgx send and receive all values as texts, which a trace can show.

package pgx

import (
	"github.com/jackc/pgx/v5/pgtype"

	"scrutineer/state"
)

func init() {
	state.KeepOnly[Conn]("pgConn", "preparedStatements", "statementCache", "descriptionCache")
	state.KeepOnly[ConnConfig]("Config")
	// The socket shows the rows.
	state.KeepOnly[baseRows]("resultReader", "commandTag", "err", "closed", "conn")
	state.KeepOnly[pgtype.Map]()
}

func (*ExtendedQueryBuilder) chooseParameterFormatCode(*pgtype.Map, uint32, any) int16 {
	return TextFormatCode
}

func (eqb *ExtendedQueryBuilder) appendResultFormat(int16) {
	eqb.real_appendResultFormat(TextFormatCode)
}
