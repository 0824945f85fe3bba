import { testPlantedBugs } from '../../simplex/testing/protocol-tests.ts'
import { minimmit } from '../minimmit.declaration.ts'

testPlantedBugs(minimmit)
