package stocktest

// programTemplates have timers that are due while a started program or its child lives. A program that must end in time has a minute,
// and one that must not takes seconds. A quick program has several tries to lose against a timer, because a busy machine may spoil one.
var programTemplates = []machineTemplate{
	{"Deadline", []string{"context", "os/exec", "time"}, `
		limit, seconds := time.Minute, "0.01"
		if isBroken { limit, seconds = 20*time.Millisecond, "4" }
		ctx, cancel := context.WithTimeout(t.Context(), limit)
		defer cancel()
		if err := exec.CommandContext(ctx, "sleep", seconds).Run(); err != nil { t.Fatal(err) }`,
	},
	{"DeadlineOfASeries", []string{"context", "os/exec", "time"}, `
		limit, count := time.Minute, 2
		if isBroken { limit, count = 100*time.Millisecond, 50 }
		ctx, cancel := context.WithTimeout(t.Context(), limit)
		defer cancel()
		for range count {
			if err := exec.CommandContext(ctx, "sleep", "0.03").Run(); err != nil { t.Fatal(err) }
		}`,
	},
	{"TimeoutOfASelect", []string{"os/exec", "time"}, `
		limit, seconds := time.Minute, "0.01"
		if isBroken { limit, seconds = 50*time.Millisecond, "4" }
		ended := make(chan error, 1)
		go func() { ended <- exec.CommandContext(t.Context(), "sleep", seconds).Run() }()
		select {
		case <-ended:
		case <-time.After(limit): t.Fatal("too slow")
		}`,
	},
	{"TimeoutOfAQuickProgram", []string{"os/exec", "time"}, `
		limit, tries := time.Minute, 1
		if isBroken { limit, tries = 5*time.Millisecond, 5 }
		for range tries {
			ended := make(chan error, 1)
			go func() { ended <- exec.CommandContext(t.Context(), "sleep", "0.07").Run() }()
			select {
			case <-ended:
			case <-time.After(limit): t.Fatal("too slow")
			}
		}`,
	},
	{"SleepBesideAQuickProgram", []string{"os/exec", "time"}, `
		wasRunning := false
		for try := 0; try < 5 && !wasRunning; try++ {
			program := exec.Command("sleep", "0.07")
			if err := program.Start(); err != nil { t.Fatal(err) }
			ended := make(chan error, 1)
			go func() { ended <- program.Wait() }()
			time.Sleep(5 * time.Millisecond)
			wasRunning = len(ended) == 0
			<-ended
		}
		if wasRunning == isBroken { t.Fatal("running:", wasRunning) }`,
	},
	{"TickBesideAQuickProgram", []string{"os/exec", "time"}, `
		hasTicked := false
		for try := 0; try < 5 && !hasTicked; try++ {
			ticker := time.NewTicker(5 * time.Millisecond)
			ended := make(chan error, 1)
			go func() { ended <- exec.Command("sleep", "0.07").Run() }()
			select {
			case <-ended:
			case <-ticker.C: hasTicked = true; <-ended
			}
			ticker.Stop()
		}
		if hasTicked == isBroken { t.Fatal("ticked:", hasTicked) }`,
	},
	{"KilledProgram", []string{"os/exec", "time"}, `
		program := exec.Command("sleep", "4")
		if err := program.Start(); err != nil { t.Fatal(err) }
		time.Sleep(10 * time.Millisecond)
		program.Process.Kill()
		if wasKilled := program.Wait() != nil; wasKilled == isBroken { t.Fatal("killed:", wasKilled) }`,
	},
	{"BackgroundJob", []string{"os", "os/exec", "time"}, `
		file := t.TempDir() + "/done"
		if err := exec.Command("sh", "-c", "(sleep 0.15; touch $0) &", file).Run(); err != nil { t.Fatal(err) }
		for range 6000 {
			if _, err := os.Stat(file); err == nil {
				if isBroken { t.Fatal("the job has written") }
				return
			}
			time.Sleep(10 * time.Millisecond)
		}
		if !isBroken { t.Fatal("the job has not written") }`,
	},
	{"WaitDelay", []string{"os/exec", "time"}, `
		program := exec.Command("sh", "-c", "sleep 0.01 &")
		program.WaitDelay = time.Minute
		if isBroken {
			program = exec.Command("sh", "-c", "sleep 3 &")
			program.WaitDelay = 10 * time.Millisecond
		}
		if _, err := program.Output(); err != nil { t.Fatal(err) }`,
	},
}

// signalTemplates have signals for the test's own process.
var signalTemplates = []machineTemplate{
	{"OwnSignal", []string{"os", "os/signal", "syscall", "time"}, `
		signals := make(chan os.Signal, 1)
		signal.Notify(signals, syscall.SIGHUP)
		defer signal.Stop(signals)
		sent, limit := syscall.SIGHUP, time.Minute
		if isBroken { sent, limit = syscall.SIGUSR2, 20*time.Millisecond }
		syscall.Kill(os.Getpid(), sent)
		select {
		case <-signals:
		case <-time.After(limit): t.Fatal("no signal")
		}`,
	},
	{"SignalEndsAContext", []string{"os", "os/signal", "syscall", "time"}, `
		ctx, stop := signal.NotifyContext(t.Context(), syscall.SIGUSR1)
		defer stop()
		limit := time.Minute
		if isBroken {
			limit = 20 * time.Millisecond
			signal.Reset(syscall.SIGUSR1)
		}
		self, _ := os.FindProcess(os.Getpid())
		self.Signal(syscall.SIGUSR1)
		select {
		case <-ctx.Done():
		case <-time.After(limit): t.Fatal("no signal")
		}`,
	},
	{"SignalFromAProgram", []string{"os", "os/exec", "os/signal", "syscall", "time"}, `
		signals := make(chan os.Signal, 1)
		signal.Notify(signals, syscall.SIGTERM)
		defer signal.Stop(signals)
		script, limit := "kill -TERM $PPID", time.Minute
		if isBroken { script, limit = "kill -USR2 $PPID", 20*time.Millisecond }
		if err := exec.Command("sh", "-c", script).Run(); err != nil { t.Fatal(err) }
		select {
		case <-signals:
		case <-time.After(limit): t.Fatal("no signal")
		}`,
	},
}
