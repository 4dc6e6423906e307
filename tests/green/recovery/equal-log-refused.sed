# base: log_raft
# A voter with entries demands a longer log than its own.
s|return (last_term, last_index) >= (own_term, own_index) or|return (last_term, last_index) > (own_term, own_index) or not own_index or|
