# base: log_raft
# A request of an old term gets no answer, and one from a shorter log does not move the term.
s|^    def on_message(self, src, body):|&\n        if body["type"] == "RequestVote" and (body["term"] < self.term or not self.is_up_to_date(body["last_term"], body["last_index"])):\n            return|
