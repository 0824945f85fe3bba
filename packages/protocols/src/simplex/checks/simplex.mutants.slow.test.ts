import { simplex } from '../simplex.declaration.ts'
import { testPlantedBugs } from '../testing/protocol-tests.ts'

testPlantedBugs(simplex)
