// Package user makes up the account in which a driver looks for its defaults.
package user

import "os/user"

func Current() (*user.User, error) {
	return &user.User{Uid: "1000", Gid: "1000", Username: "node", HomeDir: "/home/node"}, nil
}
