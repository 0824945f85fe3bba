import { isolationCases } from './isolation-cases.ts'
import { lockingCases } from './locking-cases.ts'
import { signalCases } from './signal-cases.ts'

export const cases = [...isolationCases, ...lockingCases, ...signalCases]
