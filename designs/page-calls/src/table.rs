//! The table of every call that a page makes.
//!
//! A row has the call's name, and then its `CallModule`, `CallTime`, `CallEnvelope` and `CallRoute`, which `columns.rs`
//! explains. The envelopes `Attempts` and `Log` give a call the answer log. The row ends with the handler, the request's type
//! and the reply's type, as they are named in the file that the group is dispatched in.
//!
//! A handler takes its group's arguments and a reference to the request, and returns a `Result` with the reply. The request
//! derives `Deserialize`, and the reply `Serialize`. If the row has no request type, the handler takes no request.
//!
//! "Adding a call" in `book/README.md` has the steps and an example.

/// Passes one group's rows to `expand_calls`. `book/modules/generate_types.py` reads them too.
#[doc(hidden)]
#[macro_export]
macro_rules! call_table {
    // Labs and interactive figures. A handler gets a `Stop`.
    // Dispatched in book/labs/src/lib.rs.
    (Labs $($mode:tt)*) => { $crate::expand_calls! { ($($mode)*) Labs ""
        "run"     Engine Short Told Served run::run_script(run::RunRequest) -> run::RunReply;
        "scenes"  Engine Short Told Served run::play_scenes(SceneRun) -> ScenePlay;
        "ring"    Engine Short Told Served ring::handle_ring_call(ring::RingRequest) -> ring::RingReply;
        "tree"    Engine Short Told Served tree::handle_tree_call(tree::TreeRequest) -> tree::TreeReply;
        "curve"   Engine Short Told Served curve::render_curve(curve::CurveRequest) -> curve::CurveReply;
        "compare" Engine Short Told Served compare::compare_modes(compare::CompareRequest) -> compare::CompareReply;
        "output"  Engine Short Told Static find_step_output(ScriptQuery) -> Option<StepOutput>;
    } };

    // The questions, polls and predictions on a lesson's page. A handler gets the `Examiner`, the answers and the time.
    // Dispatched in book/labs/src/examiner.rs.
    (Answers $($mode:tt)*) => { $crate::expand_calls! { ($($mode)*) Answers ""
        "answer"  Engine Short Attempts Served Examiner::grade_answer(PageAnswerRequest) -> RecordedVerdict;
        "mark"    Engine Short Attempts Served Examiner::record_self_assessment(PageMarkRequest) -> Option<AnswerVerdict>;
        "vote"    Engine Short Attempts Served Examiner::record_vote(VoteRequest) -> VoteReply;
        "predict" Engine Short Attempts Served Examiner::grade_prediction(PredictRequest) -> GradedPrediction<'_>;
        "recall"  Engine Short Attempts Served Examiner::latest_predictions(RecallRequest) -> RecallReply<'_>;
    } };

    // Substitutes for two study calls, so that a lesson needn't download the study module. They need a log without resets.
    // Dispatched in book/labs/src/page.rs.
    (LessonMarks $($mode:tt)*) => { $crate::expand_calls! { ($($mode)*) LessonMarks ""
        "read"     Engine Short Attempts Static mark_lesson(LessonMarkRequest) -> MarkedLessons;
        "finished" Engine Short Attempts Static list_lessons() -> MarkedLessons;
    } };

    // The calls that use the learner's progress. A handler gets a `StudyContext`.
    // Dispatched in book/study/src/quiz.rs.
    (Study $($mode:tt)*) => { $crate::expand_calls! { ($($mode)*) Study "study/"
        "path"               Plan  Short Log Served path::describe_path() -> path::StudyPath;
        "progress"           Plan  Short Log Served progress::report_progress() -> progress::ProgressReply;
        "plan"               Plan  Short Log Served overview::set_plan(overview::PlanRequest) -> schedule::PathSchedule;
        "read"               Plan  Short Log Served overview::mark_as_read(overview::ReadMarkRequest) -> overview::FinishedLessons;
        "finished"           Plan  Short Log Served overview::list_finished_lessons() -> overview::FinishedLessons;
        "next"               Plan  Short Log Served review::next_question(review::NextRequest) -> review::ReviewStep;
        "hint"               Plan  Short Log Served review::reveal_hint(review::HintRequest) -> links::SectionLinked<review::QuestionHint>;
        "answer"             Plan  Short Log Served review::grade_answer(review::GradeRequest) -> links::SectionLinked<RecordedVerdict>;
        "mark"               Plan  Short Log Served review::record_self_assessment(review::RegradeRequest) -> review::RegradeReply;
        "cards"              Plan  Short Log Served cards::choose_round(cards::CardsRequest) -> cards::SpeakingRound;
        "spoken"             Plan  Short Log Served cards::save_ticks(cards::SpokenRequest) -> cards::SpokenScore;
        "skip-card"          Plan  Short Log Served cards::skip_card(cards::SkipCardRequest) -> cards::MarkSaved;
        "finish-run-through" Plan  Short Log Served cards::finish_run_through() -> cards::MarkSaved;
        "export"             Plan  Short Log Served transfer::export_progress(transfer::ExportRequest) -> transfer::ExportReply;
        "import"             Plan  Short Log Served transfer::import_progress(transfer::ProgressImportRequest) -> transfer::ProgressImportReply;
        "reset"              Study Short Log Static transfer::reset_progress(transfer::ResetRequest) -> transfer::ResetReply;
        "sitting"            Study Short Log Served overview::save_sitting(overview::SittingRequest) -> cards::MarkSaved;
        "designs"            Study Short Log Served whiteboard::list_designs() -> whiteboard::SavedDesigns;
        "save-design"        Study Short Log Served whiteboard::save_design(whiteboard::SaveRequest) -> whiteboard::ChangedDesign;
        "rename-design"      Study Short Log Served whiteboard::rename_design(whiteboard::RenameRequest) -> whiteboard::ChangedDesign;
        "delete-design"      Study Short Log Served whiteboard::delete_design(whiteboard::DeleteRequest) -> whiteboard::SavedDesigns;
        "challenge-list"     Study Long  Log Served challenge::list_challenges() -> challenge::ChallengeList;
        "challenge-open"     Study Long  Log Served challenge::open_challenge(challenge::ChallengeOpenRequest) -> challenge::OpenedChallenge;
        "challenge-answer"   Study Long  Log Served challenge::apply_answer(challenge::ChallengeRequest) -> challenge::ChallengeAnswer;
        "challenge-hints"    Study Long  Log Served challenge::list_hints(challenge::ChallengeRequest) -> challenge::ChallengeHints;
        "challenge-solution" Study Long  Log Served challenge::show_solution(challenge::ChallengeRequest) -> challenge::ChallengeSolution;
        "challenge-check"    Study Long  Log Served challenge::check_challenge(challenge::ChallengeCheckRequest) -> challenge::ChallengeCheck;
        "puzzle"             Study Short Log Served challenge::play_puzzle(PuzzleRequest) -> PuzzleView;
        "solved-puzzle"      Study Short Log Served ending::show_solved_puzzle(ending::SolvedPuzzleRequest) -> ending::SolvedPuzzle;
        "drill-open"         Study Short Log Served drill::open_drill(drill::DrillOpenRequest) -> drill::OpenedDrill;
        "drill-edit"         Study Short Log Served drill::edit_store(drill::DrillEditRequest) -> AnswerEdit;
        "drill-questions"    Study Short Log Served drill::ask_questions(drill::DrillQuestionsRequest) -> DrillQuestions;
        "drill-check"        Study Short Log Served drill::check_drill(drill::DrillCheckRequest) -> DrillResult;
        "drill-store"        Study Short Log Served drill::list_stores() -> drill::StoreSheets;
        "searches"           Study Short Log Served search::update_searches(search::SearchesRequest) -> search::OpenSearches;
    } };

    // Long calls that need no stored data, so they run outside the lock on the learner's progress.
    // Dispatched in book/study/src/quiz/search.rs.
    (Searches $($mode:tt)*) => { $crate::expand_calls! { ($($mode)*) Searches "challenge/"
        "search" Study Long Flat Served search_store_goal(GoalRequest) -> GoalResult;
    } };

    // The whiteboard and the open store.
    // Dispatched in designs/board/src/request.rs.
    (Board $($mode:tt)*) => { $crate::expand_calls! { ($($mode)*) Board "board/"
        "edit"              Study Long Flat Served editor::edit(editor::EditRequest) -> graph_view::BoardView;
        "load"              Study Long Flat Served editor::run_load(editor::TextMessage) -> editor::LoadReply;
        "check"             Study Long Flat Served editor::check_claim(editor::ClaimRequest) -> editor::ClaimReply;
        "overview"          Study Long Flat Served editor::sum_up(editor::OverviewRequest) -> editor::OverviewReply;
        "import"            Study Long Flat Served editor::import(editor::TextMessage) -> editor::ImportReply;
        "mermaid"           Study Long Flat Served editor::export_mermaid(editor::TextMessage) -> editor::TextMessage;
        "guess"             Study Long Flat Served editor::guess(editor::TextMessage) -> editor::KindGuess;
        "gallery"           Study Long Flat Served editor::list_examples() -> editor::ExampleDesigns;
        "questions"         Study Long Flat Served editor::ask_questions(editor::ReviewRequest) -> editor::QuestionsReply;
        "review"            Study Long Flat Served editor::review(editor::ReviewRequest) -> review::DesignReview;
        "describe-store"    Study Long Flat Served open_store::describe(open_store::StoreRequest) -> open_store::StoreDescription;
        "add-part"          Study Long Flat Served open_store::add_part(open_store::StoreRequest) -> open_store::PartEdit;
        "search-parts"      Study Long Flat Served open_store::search_parts(open_store::PartSearchRequest) -> open_store::FoundParts;
        "remove-part"       Study Long Flat Served open_store::remove_part(open_store::StoreRequest) -> open_store::PartEdit;
        "set-store-setting" Study Long Flat Served open_store::set(open_store::StoreRequest) -> open_store::PartEdit;
        "check-requirement" Study Long Flat Served open_store::check(open_store::RequirementRequest) -> CheckResult;
        "fix-requirement"   Study Long Flat Served open_store::fix(open_store::StoreRequest) -> open_store::RequirementFix;
        "experiment"        Study Long Flat Served open_store::experiment(open_store::ExperimentRequest) -> open_store::ExperimentReply;
        "store-figures"     Study Long Flat Served open_store::measure(open_store::StoreRequest) -> open_store::StoreFigures;
    } };

    // The mock interview. A handler gets an `InterviewCall`, which has the journals and the clock.
    // Dispatched in practice/interviewer/src/calls.rs.
    (Interview $($mode:tt)*) => { $crate::expand_calls! { ($($mode)*) Interview "interview/"
        "look"        Study Long Journals Served handlers::look(requests::LobbyRequest) -> view::InterviewLobby<'_>;
        "begin"       Study Long Journals Served handlers::begin(requests::BeginRequest) -> view::InterviewState<'_>;
        "open"        Study Long Journals Served handlers::open(requests::ReopenRequest) -> view::InterviewState<'_>;
        "say"         Study Long Journals Served handlers::say(requests::SayRequest) -> handlers::SayReply<'_>;
        "ask"         Study Long Journals Served handlers::ask(requests::AskRequest) -> view::InterviewState<'_>;
        "topic"       Study Long Journals Served handlers::choose_topic(requests::TopicRequest) -> view::InterviewState<'_>;
        "estimate"    Study Long Journals Served handlers::estimate(requests::EstimatesRequest) -> view::InterviewState<'_>;
        "next"        Study Long Journals Served handlers::skip(requests::InterviewRequest) -> view::InterviewState<'_>;
        "pause"       Study Long Journals Served handlers::pause(requests::InterviewRequest) -> view::InterviewState<'_>;
        "resume"      Study Long Journals Served handlers::resume(requests::InterviewRequest) -> view::InterviewState<'_>;
        "end"         Study Long Journals Served handlers::end(requests::InterviewRequest) -> view::InterviewState<'_>;
        "design"      Study Long Journals Served handlers::submit_design(requests::SubmitRequest) -> view::InterviewState<'_>;
        "run"         Study Long Journals Served handlers::run(requests::InterviewRunRequest) -> handlers::InterviewRunReply<'_>;
        "fixes"       Study Long Journals Served handlers::show_fixes(requests::InterviewRequest) -> view::InterviewState<'_>;
        "assess"      Study Long Journals Served handlers::assess(requests::AssessRequest) -> view::InterviewState<'_>;
        "mark"        Study Long Journals Served handlers::mark(requests::ScoresRequest) -> view::InterviewState<'_>;
        "prompt"      Study Long Journals Served handlers::exchange_prompt(requests::AssistantRequest) -> handlers::AssistantReply<'_>;
        "model-turn"  Study Long Journals Served handlers::take_model_turn(requests::ModelTurnRequest) -> handlers::ModelTurnReply<'_>;
        "model-setup" Study Long Flat     Served handlers::set_up_model(requests::ModelSetupRequest) -> ModelSetupReply;
        "model-read"  Study Long Flat     Served handlers::read_model_response(requests::ModelReadRequest) -> ModelReadReply;
    } };

    // The exercises page. A handler gets an `ExerciseHost`, which is the learner's folder or the browser.
    // Dispatched in book/study/src/exercise/host.rs.
    (Exercises $($mode:tt)*) => { $crate::expand_calls! { ($($mode)*) Exercises "exercise/"
        "open"     Study  Short Settings Served ExerciseHost::open(TaskRequest) -> OpenedTask;
        "hint"     Study  Short Settings Served reveal_hint(TaskRequest) -> RevealedHints;
        "solution" Study  Short Settings Served reveal_solution(TaskRequest) -> TaskSolution;
        "levels"   Study  Short Settings Served update_levels(LevelsRequest) -> LevelsState;
        "incident" Study  Short Settings Served draw_incident(TaskRequest) -> IncidentDiagram;
        "passed"   Study  Short Log      Served list_passed() -> PassedTasks;
        "parts"    Study  Short Log      Served list_parts() -> replay::WritableParts;
        "check"    Python Code  Check    Served ExerciseHost::check(CodeRequest) -> CheckReport;
        "run"      Python Code  Program  Served ExerciseHost::run(CodeRequest) -> program::ProgramOutput;
        "replay"   Python Code  Program  Served ExerciseHost::replay(CodeRequest) -> replay::CodeReplay;
    } };

    // The exercises' files and processes. A handler gets the `ServedExercise`.
    // Dispatched in book/src/serve/exercise.rs.
    (ExerciseFiles $($mode:tt)*) => { $crate::expand_calls! { ($($mode)*) ExerciseFiles "exercise/"
        "look"         Server Short Flat Served ServedExercise::load_draft_if_changed(DraftLookRequest) -> DraftReply;
        "save"         Server Short Flat Served ServedExercise::save_draft(DraftSaveRequest) -> DraftReply;
        "doing"        Server Short Flat Served ServedExercise::report_progress() -> check::CheckProgress;
        "replay-store" Server Code  Flat Served ServedExercise::replay_store() -> CodeReplay;
    } };

    // What the static site needs in place of those. A handler gets the `PageExercise`.
    // Dispatched in book/study/src/exercise/in_page.rs.
    (ExerciseWorker $($mode:tt)*) => { $crate::expand_calls! { ($($mode)*) ExerciseWorker "exercise/"
        "record" Study  Short Log     Static PageExercise::record(RecordCheckRequest) -> RecordedCheck;
        "setup"  Python Short Program Static PageExercise::describe_harness() -> HarnessSetup;
        "lint"   Python Code  Program Static PageExercise::lint(ExerciseLintRequest) -> ExerciseLint;
    } };

    // The learner's drafts, which the static site keeps in the browser. A handler gets the `LearnerWork`.
    // Dispatched in book/src/serve/work.rs.
    (Work $($mode:tt)*) => { $crate::expand_calls! { ($($mode)*) Work "work/"
        "read"  Server Short Flat Served read_items(WorkReadRequest) -> WorkListing;
        "swap"  Server Short Flat Served swap_item(WorkSwapRequest) -> WorkSwap;
        "reset" Server Short Flat Served reset_work(WorkResetRequest) -> WorkResetReply;
    } };

    // The relay to a language model. The static site sends its requests itself.
    // Dispatched in book/src/serve/model.rs.
    (Model $($mode:tt)*) => { $crate::expand_calls! { ($($mode)*) Model "model/"
        "defaults" Server Short Flat Served default_model_settings() -> ModelDefaults;
        "send"     Server Long  Flat Served forward_to_model(ModelRelayRequest) -> ChatOutcome;
    } };
}
