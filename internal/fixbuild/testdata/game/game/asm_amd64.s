#include "textflag.h"

TEXT ·Assembled(SB), NOSPLIT, $0-8
	MOVQ $7, ret+0(FP)
	RET
