package process

func BinPathFinder(assetDirectory string) (binPath string) { return assetDirectory }
