import { simplex } from '../simplex.protocol.ts'
import { testPlantedBugs } from '../testing/protocol-tests.ts'

testPlantedBugs(simplex)
