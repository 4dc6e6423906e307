# base: incident
# A new term keeps the old vote.
s|Durable{Term: term}, Follower|Durable{term, n.VotedFor}, Follower|
