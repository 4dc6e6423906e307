# base: log_raft
# After a lost append the leader sends that follower only empty ones.
s|^        self.match = {peer: 0 for peer in followers}|&\n        self.awaited = {peer: 0 for peer in followers}|
s|^                entries = self.log\[prev - self.log_start:\]\[:1\]|&\n                if self.awaited[peer]:\n                    entries = []\n                elif entries:\n                    self.awaited[peer] = prev + 1|
s|^            self.next\[src\] = self.match\[src\] + 1|&\n            if index >= self.awaited[src]:\n                self.awaited[src] = 0|
s|^            # The logs agree at least.*|            self.awaited[src] = 0|
s|"next": self.next,|& "awaited": self.awaited,|
