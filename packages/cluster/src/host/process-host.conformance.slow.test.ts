import { hostConformance } from '@quorate/protocols/conformance/testing'
import { describe, it } from 'vitest'
import { clusterUnderTest } from '../testing/cluster-under-test.ts'

describe('the process host', () => {
  for (const { name, run } of hostConformance(clusterUnderTest)) it(name, run)
})
