import { simplex } from '../simplex.protocol.ts'
import { testRuns } from '../testing/protocol-tests.ts'

testRuns(simplex)
