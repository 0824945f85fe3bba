// With only f phases, every king may be Byzantine.
import { defineProtocol } from 'quorate'
import { declaration, f, PhaseKing } from './phase-king.ts'

class FPhases extends PhaseKing {
  override phases() {
    return f
  }
}

export default defineProtocol({ ...declaration, name: 'phase-king-f-phases', node: FPhases })
