# The voter replies, and writes its vote afterwards.
s|n.file.Save(n.state) // before the reply|go n.file.Save(n.state)|
