import { describe, it } from 'vitest'
import { hostConformance } from './testing/host-conformance.ts'
import { modelCheckerHost } from './testing/model-checker-host.ts'

describe('the model checker as a host', () => {
  for (const { name, run } of hostConformance(modelCheckerHost)) it(name, run)
})
