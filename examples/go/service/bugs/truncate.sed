# The state file is truncated, and then written.
s|os.Create(f.name + ".new")|os.Create(f.name)|
