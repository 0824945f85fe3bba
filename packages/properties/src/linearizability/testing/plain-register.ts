import type { RegisterCommand, RegisterResult } from '../register-model.ts'
import { sequentialModel } from '../sequential-model.ts'

/** A register that offers only its steps, so that the checker has to search. */
export const plainRegister = sequentialModel<string | null, RegisterCommand, RegisterResult>({
  initial: null,
  step(state, command, result, impossible) {
    switch (command.kind) {
      case 'read':
        return result?.kind === 'read' && (result.value ?? null) !== state ? impossible : state
      case 'write':
        return command.value ?? null
      case 'compareAndSwap': {
        const swapped = state === (command.expected ?? null)
        if (result?.kind === 'compareAndSwap' && result.swapped !== swapped) return impossible
        return swapped ? (command.value ?? null) : state
      }
    }
  },
})
