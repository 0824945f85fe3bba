import type { PaymentsReport } from '@quorate/core/user-chains/double-spend/payment-study'
import type { Calibration } from '@quorate/core/user-chains/incentives/calibration'
import type { PaceStudy } from '@quorate/core/user-chains/pace/study-pace'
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
