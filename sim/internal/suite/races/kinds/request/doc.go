// Package request is the kind of fault that makes requests and watch events late, and fails the writes of controllers.
package request
