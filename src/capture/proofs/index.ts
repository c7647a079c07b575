export { Background, Experiment, Proofs, whyNotRepeat } from './proofs.ts'
