import { simplex } from '../simplex.declaration.ts'
import { testRuns } from '../testing/protocol-tests.ts'

testRuns(simplex)
