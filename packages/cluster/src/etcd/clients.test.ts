import { testClients } from './testing/client-tests.ts'

testClients([{ nodes: 1 }])
