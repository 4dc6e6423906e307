// This file runs Lua scripts. It refuses the features in which the engine's Lua differs from Redis.

package store

import (
	"crypto/sha1"
	"encoding/hex"
	"fmt"
	"strings"
)

// prelude disables these features. It shares a line with the beginning of the script, so errors
// name the right lines. It also disables pcall, so that no script can hide an error.
var prelude = strings.Join(strings.Fields(`do
	local function lacks(name)
		local function fail() error("the store lacks " .. name, 2) end
		return setmetatable({}, {__call = fail, __index = fail})
	end
	for name in ("bit cmsgpack collectgarbage coroutine dofile loadfile module os package pcall " ..
			"print require struct xpcall"):gmatch("%S+") do
		rawset(_G, name, lacks(name))
	end
	math.random, math.randomseed = lacks("math.random"), lacks("math.randomseed")
	redis.setresp = lacks("redis.setresp")
	setmetatable(redis, {__index = function(_, name) lacks("redis." .. name)() end})
	local decode = cjson.decode
	cjson = setmetatable({decode = function(text)
		if text:find("null") then lacks("the null of cjson")() end
		return (assert(decode(text)))
	end}, {__index = function(_, name) lacks("cjson." .. name)() end})
end`), " ") + " "

// Digest is the name of a script in EVALSHA.
func Digest(script string) string {
	sum := sha1.Sum([]byte(unescaped(script)))
	return hex.EncodeToString(sum[:])
}

func (e *execution) evaluate(c Command) any {
	// Errors at run time have this prefix too.
	const hasFailed = "ERR Error compiling script (new function): "
	e.lastFailure = ""
	words := append([]string{"EVAL", prelude + unescaped(c.Script)}, allUnescaped(c.Args)...)
	reply := FromRESP(Engine(words, func(words []string) string {
		inner := Command{Name: strings.ToUpper(words[0])}
		for _, word := range words[1:] {
			inner.Args = append(inner.Args, Escaped(word))
		}
		return e.run(inner)
	}))
	failure, _ := reply.(Failure)
	if !strings.HasPrefix(failure.Text, hasFailed) {
		return reply
	} else if e.lastFailure != "" && strings.Contains(failure.Text, e.lastFailure) {
		return Failure{e.lastFailure + " script: " + Digest(c.Script)}
	}
	cause, _, _ := strings.Cut(failure.Text[len(hasFailed):], " stack traceback")
	return e.refuse(fmt.Sprintf("the script of Redis `%.60s` fails (%s); mend it, or %s",
		strings.Join(strings.Fields(c.Script), " "), strings.ReplaceAll(cause, "<string>:", "line "),
		Replace))
}
