module example.com/gears
