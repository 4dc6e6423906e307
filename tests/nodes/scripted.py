"""The Python node of same_words_test.py. Each word of an input names a function of the library."""
from wire import Host, Json, Program, serve


class Scripted:
    def __init__(self, host: Host) -> None:
        self.host = host

    def on_input(self, name: str) -> None:
        for word in name.split():
            if word == "send":
                self.host.send("n2", {"type": "Ping"})
            elif word == "store":
                self.host.store((self.host.load() or 0) + 1)
            elif word == "crash_point":
                self.host.crash_point()
            elif word == "bound":
                self.host.bound("cut")
            elif word == "place":
                self.host.note_at("here", "node.txt", 7)
            elif word.startswith("choose="):
                self.host.store((self.host.load() or 0) * 10 + self.host.choose(int(word[7:])))
            elif word == "log":
                self.host.log("logged", 1)
            elif word == "print":
                print("printed")
            else:
                self.host.note(word)

    def on_message(self, src: str, body: Json) -> None:
        self.host.send(src, body)
        self.host.store(body)

    def report(self) -> Json:
        return {}


serve(Program(name="scripted", assumes=["no send fails"], hides=["id"], start=Scripted))
