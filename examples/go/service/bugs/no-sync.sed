# The new file gets its name before its data is safe. Only a loss of power shows that.
/check(file.Sync())/d
