// Experiments import the store only through this module, so that a page can load it on demand.
export { StoreCheckers } from '../../checkers/store/store-checkers.ts'
export { storeServerOf } from './store-server.mutants.ts'
export { StoreWorkload } from './store-workload.ts'
