import { gasperReproductions } from './after-nakamoto/gasper.ts'
import { mysticetiReproductions } from './after-nakamoto/mysticeti.ts'
import { praosReproductions } from './after-nakamoto/praos.ts'
import { simplexReproductions } from './after-nakamoto/simplex.ts'
import { snowReproductions } from './after-nakamoto/snow.ts'
import { nakamotoReproductions } from './nakamoto/index.ts'
import { quorumReproductions } from './quorum/index.ts'
import type { Reproduction } from './reproduction.ts'

/** Every published result that is reproduced, in the order of the essay. */
export const reproductions: readonly Reproduction[] = [
  ...quorumReproductions,
  ...nakamotoReproductions,
  ...simplexReproductions,
  ...mysticetiReproductions,
  ...gasperReproductions,
  ...praosReproductions,
  ...snowReproductions,
]
