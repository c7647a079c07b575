export { explain, type WhyQuestion } from './explain.ts'
export { type Launch, type Trial } from './trials.ts'
export { type WhyAnswer, proofOf, textOfAnswer } from './answer.ts'
