// Without the pre-commit phase, the protocol blocks (Skeen 1981). An uncertain participant cannot tell what a crashed
// coordinator has decided, so it has to wait.
import { defineProtocol } from 'quorate'
import { declaration, ThreePhaseCommit } from './three-phase-commit.ts'

class TwoPhases extends ThreePhaseCommit {
  override allVotedYes() {
    this.decide('commit')
  }

  override terminate() {}
}

export default defineProtocol({ ...declaration, name: 'commit-in-two-phases', node: TwoPhases })
