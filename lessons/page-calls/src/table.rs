//! The table of every call that a page makes.
//!
//! A row has the call's name, and then its `CallModule`, `CallTime`, `CallEnvelope` and `CallRoute`, which `internal.rs`
//! explains. The envelopes `Attempts` and `Log` give a call the answer log. The row ends with the handler, the request's type
//! and the reply's type, as they are named in the file that the group is dispatched in.
//!
//! To add a call, write its handler, give it a row with the route `Internal`, and follow "Adding a call" in `book/README.md`.
//! A handler takes its group's arguments and a reference to the request, and returns a `Result` with the reply. If the row
//! has no request type, the handler takes no request.
//!
//! Some released calls have their own message for each bad field. Their requests are marked `raw`: the handler reads the JSON
//! itself, and the type only describes it. A reply named `XJson` is a `Value` that was built from an `X`.

/// Passes one group's rows to `expand_calls`. `book/modules/generate_types.py` reads them too.
#[doc(hidden)]
#[macro_export]
macro_rules! call_table {
    // Labs and interactive figures. A handler gets a `Stop`.
    // Dispatched in book/wasm/src/lib.rs.
    (Labs $($mode:tt)*) => { $crate::expand_calls! { ($($mode)*) Labs ""
        "run"     Engine Short Told Released run_lab(raw requests::RunRequest) -> RecordedRunJson;
        "scenes"  Engine Short Told Internal run::play_scenes(SceneRun) -> ScenePlay;
        "ring"    Engine Short Told Released ring::handle_ring_call(ring::RingRequest) -> ring::RingReply;
        "tree"    Engine Short Told Released tree::handle_tree_call(tree::TreeRequest) -> tree::TreeReply;
        "curve"   Engine Short Told Released curve::render_curve(curve::CurveRequest) -> curve::CurveReply;
        "compare" Engine Short Told Released compare::compare_modes(compare::CompareRequest) -> compare::CompareReply;
        "output"  Engine Short Told Static   find_step_output(ScriptQuery) -> Option<StepOutput>;
    } };

    // The questions, polls and predictions on a lesson's page. A handler gets the `Examiner`, the answers and the `Circumstances`.
    // Dispatched in book/wasm/src/examiner.rs.
    (Answers $($mode:tt)*) => { $crate::expand_calls! { ($($mode)*) Answers ""
        "answer"  Engine Short Attempts Released Examiner::grade_answer(raw requests::PageAnswerRequest) -> RecordedVerdict;
        "mark"    Engine Short Attempts Released Examiner::record_self_assessment(raw requests::PageMarkRequest) -> Option<AnswerVerdict>;
        "vote"    Engine Short Attempts Released Examiner::record_vote(raw requests::VoteRequest) -> VoteReply;
        "predict" Engine Short Attempts Released Examiner::grade_prediction(raw requests::PredictRequest) -> GradedPrediction<'_>;
        "recall"  Engine Short Attempts Released Examiner::latest_predictions(RecallRequest) -> RecallReply<'_>;
    } };

    // Substitutes for two study calls, so that a lesson needn't download the study module. They need a log without resets.
    // Dispatched in book/wasm/src/page.rs.
    (LessonMarks $($mode:tt)*) => { $crate::expand_calls! { ($($mode)*) LessonMarks ""
        "read"     Engine Short Attempts Static mark_lesson(LessonMarkRequest) -> MarkedLessons;
        "finished" Engine Short Attempts Static list_lessons() -> MarkedLessons;
    } };

    // The calls that use the learner's progress. A handler gets a `StudyContext`.
    // Dispatched in book/study/src/quiz.rs.
    (Study $($mode:tt)*) => { $crate::expand_calls! { ($($mode)*) Study "study/"
        "path"               Plan  Short Log Internal path::describe_path() -> path::StudyPath;
        "summary"            Plan  Short Log Released overview::summarize() -> overview::StudySummary;
        "progress"           Plan  Short Log Released progress::report_progress() -> progress::ProgressReply;
        "plan"               Plan  Short Log Released overview::set_plan(raw requests::PlanRequest) -> overview::StudySummary;
        "read"               Plan  Short Log Released overview::mark_as_read(raw requests::ReadMarkRequest) -> overview::FinishedLessons;
        "finished"           Plan  Short Log Released overview::list_finished_lessons() -> overview::FinishedLessons;
        "next"               Plan  Short Log Released review::next_question(review::NextRequest) -> review::ReviewStep;
        "hint"               Plan  Short Log Released review::reveal_hint(review::HintRequest) -> links::SectionLinked<review::QuestionHint>;
        "answer"             Plan  Short Log Released review::grade_answer(review::GradeRequest) -> links::SectionLinked<RecordedVerdict>;
        "mark"               Plan  Short Log Released review::record_self_assessment(review::RegradeRequest) -> review::RegradeReply;
        "prompts"            Plan  Short Log Released speaking::choose_prompts(speaking::PromptsRequest) -> speaking::SpeakingSession;
        "spoken"             Plan  Short Log Released speaking::record_spoken_answer(speaking::SpokenRequest) -> speaking::SpokenScore;
        "export"             Plan  Short Log Released transfer::export_progress(raw requests::ExportRequest) -> transfer::ExportReply;
        "import"             Plan  Short Log Released transfer::import_progress(raw requests::ProgressImportRequest) -> transfer::ProgressImportReply;
        "reset"              Study Short Log Static   transfer::reset_progress(raw requests::ResetRequest) -> transfer::ResetReply;
        "designs"            Study Short Log Released whiteboard::list_designs() -> whiteboard::SavedDesigns;
        "save-design"        Study Short Log Released whiteboard::save_design(whiteboard::SaveRequest) -> whiteboard::ChangedDesign;
        "rename-design"      Study Short Log Released whiteboard::rename_design(whiteboard::RenameRequest) -> whiteboard::ChangedDesign;
        "delete-design"      Study Short Log Released whiteboard::delete_design(whiteboard::DeleteRequest) -> whiteboard::SavedDesigns;
        "challenges"         Study Short Log Released whiteboard::list_attempted() -> whiteboard::AttemptedChallenges;
        "record-challenge"   Study Short Log Released whiteboard::record_challenge(ChallengeAttempt) -> whiteboard::AttemptedChallenges;
        "challenge-list"     Study Long  Log Released challenge::list_challenges() -> challenge::ChallengeList;
        "challenge-open"     Study Long  Log Released challenge::open_challenge(challenge::ChallengeOpenRequest) -> challenge::OpenedChallenge;
        "challenge-answer"   Study Long  Log Released challenge::apply_answer(challenge::ChallengeRequest) -> challenge::ChallengeAnswer;
        "challenge-hints"    Study Long  Log Released challenge::list_hints(challenge::ChallengeRequest) -> challenge::ChallengeHints;
        "challenge-question" Study Long  Log Released challenge::ask_question(challenge::ChallengeRequest) -> challenge::ChallengePrediction;
        "challenge-solution" Study Long  Log Released challenge::show_solution(challenge::ChallengeRequest) -> challenge::ChallengeSolution;
        "challenge-check"    Study Long  Log Released challenge::check_challenge(challenge::ChallengeCheckRequest) -> challenge::ChallengeCheck;
        "puzzle"             Study Short Log Internal challenge::play_puzzle(PuzzleRequest) -> PuzzleView;
        "solved-puzzle"      Study Short Log Internal ending::show_solved_puzzle(ending::SolvedPuzzleRequest) -> ending::SolvedPuzzle;
        "drill-open"         Study Short Log Released drill::open_drill(drill::DrillOpenRequest) -> drill::OpenedDrill;
        "drill-edit"         Study Short Log Released drill::edit_store(drill::DrillEditRequest) -> AnswerEdit;
        "drill-questions"    Study Short Log Released drill::ask_questions(drill::DrillQuestionsRequest) -> DrillQuestions;
        "drill-check"        Study Short Log Released drill::check_drill(drill::DrillCheckRequest) -> DrillResult;
        "drill-store"        Study Short Log Released drill::list_stores() -> drill::StoreSheets;
        "searches"           Study Short Log Internal search::update_searches(search::SearchesRequest) -> search::OpenSearches;
    } };

    // Long calls that need no stored data, so they run outside the lock on the learner's progress.
    // Dispatched in book/study/src/quiz/search.rs.
    (Searches $($mode:tt)*) => { $crate::expand_calls! { ($($mode)*) Searches "internal/"
        "search" Study Long Flat Internal search_store_goal(GoalRequest) -> GoalResult;
    } };

    // The whiteboard and the open store. They share the name `interview/board` and its route, and send their own as `action`.
    // A handler gets a `CourseSource`.
    // Dispatched in lessons/design/board/src/request.rs.
    (Board $($mode:tt)*) => { $crate::expand_calls! { ($($mode)*) Board "board/"
        "edit"              Study Long Flat Internal editor::edit(editor::EditRequest) -> graph_view::BoardView;
        "load"              Study Long Flat Internal editor::run_load(editor::TextMessage) -> editor::LoadReply;
        "check"             Study Long Flat Internal editor::check_claim(editor::ClaimRequest) -> editor::ClaimReply;
        "import"            Study Long Flat Internal editor::import(editor::TextMessage) -> editor::ImportReply;
        "mermaid"           Study Long Flat Internal editor::export_mermaid(editor::TextMessage) -> editor::TextMessage;
        "guess"             Study Long Flat Internal editor::guess(editor::TextMessage) -> editor::KindGuess;
        "gallery"           Study Long Flat Internal editor::list_examples() -> editor::ExampleDesigns;
        "questions"         Study Long Flat Internal editor::ask_questions(editor::ReviewRequest) -> editor::QuestionsReply;
        "review"            Study Long Flat Internal editor::review(editor::ReviewRequest) -> review::DesignReview;
        "describe-store"    Study Long Flat Internal open_store::describe(open_store::StoreRequest) -> open_store::StoreDescription;
        "add-part"          Study Long Flat Internal open_store::add_part(open_store::StoreRequest) -> open_store::PartEdit;
        "remove-part"       Study Long Flat Internal open_store::remove_part(open_store::StoreRequest) -> open_store::PartEdit;
        "set-store-setting" Study Long Flat Internal open_store::set(open_store::StoreRequest) -> open_store::PartEdit;
        "check-requirement" Study Long Flat Internal open_store::check(open_store::RequirementRequest) -> RequirementResult;
        "experiment"        Study Long Flat Internal open_store::experiment(open_store::ExperimentRequest) -> open_store::ExperimentReply;
        "store-figures"     Study Long Flat Internal open_store::measure(open_store::StoreRequest) -> open_store::StoreFigures;
    } };

    // The mock interview. A handler gets an `InterviewCall`, which has the journals and the clock.
    // Dispatched in lessons/interviewer/src/calls.rs.
    (Interview $($mode:tt)*) => { $crate::expand_calls! { ($($mode)*) Interview "interview/"
        "look"        Study Long Journals Released handlers::look(raw requests::LobbyRequest) -> view::InterviewLobby<'_>;
        "list"        Study Long Journals Released handlers::list(raw requests::InterviewRequest) -> view::PastInterviews<'_>;
        "begin"       Study Long Journals Released handlers::begin(raw requests::BeginRequest) -> view::InterviewState<'_>;
        "open"        Study Long Journals Released handlers::open(raw requests::ReopenRequest) -> view::InterviewState<'_>;
        "say"         Study Long Journals Released handlers::say(raw requests::SayRequest) -> handlers::SayReply<'_>;
        "ask"         Study Long Journals Released handlers::ask(raw requests::AskRequest) -> view::InterviewState<'_>;
        "topic"       Study Long Journals Released handlers::choose_topic(raw requests::TopicRequest) -> view::InterviewState<'_>;
        "estimate"    Study Long Journals Released handlers::estimate(raw requests::EstimatesRequest) -> view::InterviewState<'_>;
        "next"        Study Long Journals Released handlers::skip(raw requests::InterviewRequest) -> view::InterviewState<'_>;
        "pause"       Study Long Journals Released handlers::pause(raw requests::InterviewRequest) -> view::InterviewState<'_>;
        "resume"      Study Long Journals Released handlers::resume(raw requests::InterviewRequest) -> view::InterviewState<'_>;
        "end"         Study Long Journals Released handlers::end(raw requests::InterviewRequest) -> view::InterviewState<'_>;
        "check"       Study Long Flat     Released handlers::validate_design(raw requests::ValidationRequest) -> handlers::DesignValidation;
        "design"      Study Long Journals Released handlers::submit_design(raw requests::SubmitRequest) -> view::InterviewState<'_>;
        "run"         Study Long Journals Released handlers::run(raw requests::InterviewRunRequest) -> handlers::InterviewRunReply<'_>;
        "assess"      Study Long Journals Released handlers::assess(raw requests::AssessRequest) -> view::InterviewState<'_>;
        "mark"        Study Long Journals Released handlers::mark(raw requests::ScoresRequest) -> view::InterviewState<'_>;
        "limit"       Study Long Journals Released handlers::record_limitation(raw requests::LimitationRequest) -> view::InterviewState<'_>;
        "prompt"      Study Long Journals Released handlers::exchange_prompt(raw requests::AssistantRequest) -> handlers::AssistantReply<'_>;
        "model-line"  Study Long Journals Released handlers::record_model_line(raw requests::ModelLineRequest) -> view::InterviewState<'_>;
        "model-score" Study Long Journals Released handlers::record_model_score(raw requests::ModelScoreRequest) -> view::InterviewState<'_>;
        "model-turn"  Study Long Journals Released handlers::take_model_turn(raw requests::ModelTurnRequest) -> handlers::ModelTurnReply<'_>;
        "model-setup" Study Long Flat     Released handlers::set_up_model(raw requests::ModelSetupRequest) -> ModelSetupReply;
        "model-read"  Study Long Flat     Released handlers::read_model_response(raw requests::ModelReadRequest) -> ModelReadReply;
    } };

    // The exercises page. A handler gets an `ExerciseHost`, which is the learner's folder or the browser.
    // Dispatched in book/study/src/exercise/host.rs.
    (Exercises $($mode:tt)*) => { $crate::expand_calls! { ($($mode)*) Exercises "exercise/"
        "open"     Study  Short Settings Released ExerciseHost::open(raw requests::TaskRequest) -> OpenedTaskJson;
        "hint"     Study  Short Settings Released reveal_hint(raw requests::TaskRequest) -> RevealedHintsJson;
        "solution" Study  Short Settings Released reveal_solution(raw requests::TaskRequest) -> TaskSolutionJson;
        "levels"   Study  Short Settings Released update_levels(raw requests::LevelsRequest) -> LevelsStateJson;
        "incident" Study  Short Settings Released draw_incident(raw requests::TaskRequest) -> IncidentDiagramJson;
        "passed"   Study  Short Log      Released list_passed() -> PassedTasksJson;
        "parts"    Study  Short Log      Internal list_parts() -> replay::WritableParts;
        "check"    Python Code  Check    Released ExerciseHost::check(raw requests::CodeRequest) -> CheckReportJson;
        "run"      Python Code  Program  Released ExerciseHost::run(raw requests::CodeRequest) -> program::ProgramOutput;
        "replay"   Python Code  Program  Internal ExerciseHost::replay(raw requests::CodeRequest) -> replay::CodeReplay;
    } };

    // The exercises' files and processes. A handler gets the `ServedExercise`.
    // Dispatched in book/src/serve/exercise.rs.
    (ExerciseFiles $($mode:tt)*) => { $crate::expand_calls! { ($($mode)*) ExerciseFiles "exercise/"
        "look"         Server Short Flat Released ServedExercise::load_draft_if_changed(raw DraftRequest) -> DraftReply;
        "save"         Server Short Flat Released ServedExercise::save_draft(raw DraftRequest) -> DraftReply;
        "doing"        Server Short Flat Released ServedExercise::report_progress() -> check::CheckProgress;
        "replay-store" Server Code  Flat Internal ServedExercise::replay_store() -> CodeReplay;
    } };

    // What the static site needs in place of those. A handler gets the `PageExercise`.
    // Dispatched in book/study/src/exercise/in_page.rs.
    (ExerciseWorker $($mode:tt)*) => { $crate::expand_calls! { ($($mode)*) ExerciseWorker "exercise/"
        "record" Study  Short Log     Static PageExercise::record(raw requests::RecordCheckRequest) -> RecordedCheck;
        "setup"  Python Short Program Static PageExercise::describe_harness() -> HarnessSetupJson;
        "lint"   Python Code  Program Static PageExercise::lint(raw requests::ExerciseLintRequest) -> ExerciseLint;
    } };

    // The learner's drafts, which the static site keeps in the browser. A handler gets the `LearnerWork`.
    // Dispatched in book/src/serve/work.rs.
    (Work $($mode:tt)*) => { $crate::expand_calls! { ($($mode)*) Work "work/"
        "read"  Server Short Flat Internal read_items(WorkReadRequest) -> WorkListing;
        "swap"  Server Short Flat Internal swap_item(WorkSwapRequest) -> WorkSwap;
        "reset" Server Short Flat Internal reset_work(raw WorkResetRequest) -> WorkResetReply;
    } };

    // The relay to a language model. The static site sends its requests itself.
    // Dispatched in book/src/serve/model.rs.
    (Model $($mode:tt)*) => { $crate::expand_calls! { ($($mode)*) Model "model/"
        "defaults" Server Short Flat Released default_model_settings() -> ModelDefaults;
        "send"     Server Long  Flat Released forward_to_model(raw ModelRelayRequest) -> ChatOutcome;
    } };
}
