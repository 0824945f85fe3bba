import type { ChainDeclaration } from '../../declaration.ts'
import { plainCalibration, Study } from '../study.ts'

type Members = Omit<ChainDeclaration, 'name'>

export const parameters = { intervalMs: 10_000 }

/** A study that skips the calibration, which takes longer than most tests. */
export const quickStudyOf = (members: Members, gamma = 0, seed = 1) =>
  new Study(
    { name: 'test', ...members },
    { parameters, gamma, seed },
    plainCalibration(parameters.intervalMs),
  )

export const studyOf = (members: Members, gamma = 0) =>
  new Study({ name: 'test', ...members }, { parameters, gamma, seed: 1 })
