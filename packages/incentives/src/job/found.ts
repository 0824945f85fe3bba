import type { PaymentsReport } from '@quorate/user-chains/double-spend/payment-study'
import type { PaceStudy } from '@quorate/user-chains/pace/study-pace'
import type { Calibration } from '../attacks/calibration.ts'
import type { StepResult } from './tasks.ts'
import type { Confirmation } from './violations.ts'

/** What the steps have found so far. A step is missing if honest miners lose the pace, or could not be measured. */
export interface Found {
  readonly pace: PaceStudy
  readonly forkChoice?: StepResult<'forkChoice'> | undefined
  readonly calibration?: Calibration | undefined
  readonly paceAttacks?: StepResult<'attackPace'> | undefined
  readonly cheating?: StepResult<'cheating'> | undefined
  readonly payments?: PaymentsReport | undefined
  readonly confirmations: readonly Confirmation[]
}
