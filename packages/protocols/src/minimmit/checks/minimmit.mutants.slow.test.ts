import { testPlantedBugs } from '../../simplex/testing/protocol-tests.ts'
import { minimmit } from '../minimmit.protocol.ts'

testPlantedBugs(minimmit)
