package machine

import "syscall"

func modificationTime(info *syscall.Stat_t) int64 { return info.Mtim.Nano() }

func changeTime(info *syscall.Stat_t) int64 { return info.Ctim.Nano() }
