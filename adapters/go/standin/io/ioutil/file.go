package ioutil

import "scrutineer/standin/os"

var TempFile = os.CreateTemp
