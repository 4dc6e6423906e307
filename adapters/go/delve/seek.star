# Delve runs this script for `replay --debug`. It runs the node to the chosen step, and then to the
# user's line. Scrutineer prepends FILE and LINE, which may be empty, and the session's FOLDER.
#
# A step enters the user's code by a call, or by the end of a wait in the middle of a line. A
# breakpoint on the line would miss the latter. So we stop in the runtime, and break where the
# user's function resumes.

SCHED = "scrutineer/sched"
IN_STEP = '"%s".isDebugged && "%s".me != "%s".outside' % (SCHED, SCHED, SCHED)
WHOLE = {"MaxVariableRecurse": 1, "MaxStringLen": 4096, "MaxArrayValues": 100000}

def read(name):
    return eval(None, '"%s".%s' % (SCHED, name), WHOLE).Variable

def clear_all():
    for one in breakpoints().Breakpoints:
        if one.ID > 0:
            clear_breakpoint(one.ID)

def run_to_next_stop():
    """Returns the frames at the next stop."""
    raw_command("continue")
    return stacktrace(-1, 100).Locations

def begin_step():
    create_breakpoint({"FunctionName": SCHED + ".stepBegins"})
    run_to_next_stop()
    clear_all()

def seek(files, line):
    """Runs to `line` in these files, or to any line if it is 0. Returns whether it got there."""
    create_breakpoint({"FunctionName": SCHED + ".stepEnds"})
    for name in ["waitEnds", "Admit"]:
        create_breakpoint({"FunctionName": SCHED + "." + name, "Cond": IN_STEP})
    seen, addresses = {}, {}
    while True:
        frames = run_to_next_stop()
        top = frames[0].Location
        if top.File in files or top.Function.Name_ == SCHED + ".stepEnds":
            clear_all()
            if top.File in files and addresses.get(top.PC) == "head":
                raw_command("next")
            return top.File in files
        is_call = top.Function.Name_ == SCHED + ".Admit"
        for depth in range(1, 2 if is_call else len(frames)):
            place = frames[depth].Location
            if place.File not in files:
                continue
            wanted = [place.PC] if line in [0, place.Line] else []
            if line and place.Function.Name_ not in seen:
                seen[place.Function.Name_] = True
                wanted += list(addresses_of(place, line))
            for address in wanted:
                if address not in addresses:
                    addresses[address] = "head" if is_call and not line else "line"
                    create_breakpoint({"Addr": address, "Cond": IN_STEP})

def addresses_of(place, line):
    """Returns the addresses of a line if the function at `place` has code for it. We look first,
    because find_location would abort this script on a line without code."""
    for one in disassemble(None, place.PC, 0, 0).Disassemble:
        if one.Loc.Line == line and one.Loc.File == place.File:
            return find_location(None, "%s:%d" % (place.File, line)).Locations[0].PCs
    return []

def find():
    begin_step()
    own = [one.Value for one in read("ownFiles").Children]
    links = [own[k] for k, one in enumerate(read("realFiles").Children) if one.Value == FILE]
    targets = [([FILE] + links, LINE)] if FILE else []
    targets += [(own, 0), ([read("adapterFile").Value], 0)]
    for files, line in targets:
        if seek(files, line):
            if FILE and not line:
                print("The step no longer reaches line %d, so this is its first line." % LINE)
            return True
        restart()
        begin_step()
    return False

def main():
    has_stopped = find()
    write_file(FOLDER + "/outcome", 1 if has_stopped else 0)  # some versions quote a string
    # A script cannot leave Delve, but the command after it can.
    dlv_command("config alias %s after-seek" % ("list" if has_stopped else "exit"))
