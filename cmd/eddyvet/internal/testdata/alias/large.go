package alias

import "eddy/actor"

// Each level allocates twice as many trees as the one below it, so the analysis must not name them all.
type tree struct{ left, right *tree }

func level0() *tree  { return &tree{} }
func level1() *tree  { return &tree{level0(), level0()} }
func level2() *tree  { return &tree{level1(), level1()} }
func level3() *tree  { return &tree{level2(), level2()} }
func level4() *tree  { return &tree{level3(), level3()} }
func level5() *tree  { return &tree{level4(), level4()} }
func level6() *tree  { return &tree{level5(), level5()} }
func level7() *tree  { return &tree{level6(), level6()} }
func level8() *tree  { return &tree{level7(), level7()} }
func level9() *tree  { return &tree{level8(), level8()} }
func level10() *tree { return &tree{level9(), level9()} }
func level11() *tree { return &tree{level10(), level10()} }
func level12() *tree { return &tree{level11(), level11()} }
func level13() *tree { return &tree{level12(), level12()} }
func level14() *tree { return &tree{level13(), level13()} }
func level15() *tree { return &tree{level14(), level14()} }
func level16() *tree { return &tree{level15(), level15()} }
func level17() *tree { return &tree{level16(), level16()} }
func level18() *tree { return &tree{level17(), level17()} }
func level19() *tree { return &tree{level18(), level18()} }
func level20() *tree { return &tree{level19(), level19()} }
func level21() *tree { return &tree{level20(), level20()} }
func level22() *tree { return &tree{level21(), level21()} }
func level23() *tree { return &tree{level22(), level22()} }
func level24() *tree { return &tree{level23(), level23()} }

type forest struct{ to actor.Ref[*tree] }

func (f *forest) Receive(_ *actor.Context[int], _ int) {
	t := level24()
	f.to.Send(t) // want `modified afterwards`
	t.left = nil
}
